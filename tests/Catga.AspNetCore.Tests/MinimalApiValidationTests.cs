using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Validation;

namespace Catga.AspNetCore.Tests;

public sealed class MinimalApiValidationTests
{
    [Fact]
    public async Task The_validation_of_AspNetCore_sees_the_request()
    {
        await using KestrelTestApplication server = await KestrelTestApplication.StartAsync(
            app => app.MapPost<AddToShop>("/shops/{shop}/items"),
            services => services.AddValidation(options => options.Resolvers.Insert(0, new NoCoffee())));

        Answer tea = await server.SendAsync("POST", "/shops/1/items", """{"name":"tea"}""");
        Answer coffee = await server.SendAsync("POST", "/shops/1/items", """{"name":"coffee"}""");

        Assert.Equal("1 tea", tea.Json.GetString());
        Assert.Equal(HttpStatusCode.BadRequest, coffee.Status);
        Assert.Contains("There is no coffee.", coffee.Text);
    }

    private sealed class NoCoffee : IValidatableInfoResolver, IValidatableParameterInfo
    {
        public bool TryGetValidatableTypeInfo(Type type, [NotNullWhen(true)] out IValidatableTypeInfo? validatableInfo)
        {
            validatableInfo = null;
            return false;
        }

        public bool TryGetValidatableParameterInfo(
            ParameterInfo parameterInfo, [NotNullWhen(true)] out IValidatableParameterInfo? validatableInfo)
        {
            validatableInfo = parameterInfo.ParameterType == typeof(AddToShop) ? this : null;
            return validatableInfo is not null;
        }

        public void Validate(object? value, ValidateContext context)
        {
            if (value is AddToShop { Name: "coffee" })
                context.AddValidationError(new() { Name = "name", Path = "name", ErrorMessage = "There is no coffee.", Container = value });
        }

        public Task ValidateAsync(object? value, ValidateContext context, CancellationToken cancellationToken)
        {
            Validate(value, context);
            return Task.CompletedTask;
        }
    }
}
