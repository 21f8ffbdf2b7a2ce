using Microsoft.Playwright;

namespace Catga.Dashboard.Tests.Browsers;

/// <summary>The browser of all tests. It starts with the first one that needs it.</summary>
public sealed class SharedBrowser : IAsyncDisposable
{
    private const string Chromium = "/usr/bin/chromium";

    // The machine may be busy.
    private const int PatienceMilliseconds = 60_000;

    private readonly Lazy<Task<IBrowser>> _browser;
    private IPlaywright? _playwright;

    public SharedBrowser() => _browser = new(LaunchAsync);

    /// <summary>Opens an address in a new window, or skips the test if there is no browser.</summary>
    public async Task<BrowserWindow> OpenAsync(Uri address, string? view = null)
    {
        Assert.SkipUnless(File.Exists(Chromium), "This test needs Chromium. Install it with eng/install servers.");
        IPage page = await (await _browser.Value).NewPageAsync();
        page.SetDefaultTimeout(PatienceMilliseconds);
        BrowserWindow opened = new(page);
        await page.GotoAsync(view is null ? address.AbsoluteUri : $"{address.AbsoluteUri}#{view}");
        return opened;
    }

    public async ValueTask DisposeAsync()
    {
        if (_browser is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
            await (await _browser.Value).DisposeAsync();
        _playwright?.Dispose();
    }

    private async Task<IBrowser> LaunchAsync()
    {
        Assertions.SetDefaultExpectTimeout(PatienceMilliseconds);
        _playwright = await Playwright.CreateAsync();
        return await _playwright.Chromium.LaunchAsync(new BrowserTypeLaunchOptions
        {
            ExecutablePath = Chromium,
            Args =
            [
                "--disable-gpu", "--disable-quic", "--disable-dev-shm-usage", "--no-first-run",
                "--disable-background-networking", "--disable-component-update", "--disable-sync",
            ],
        });
    }
}
