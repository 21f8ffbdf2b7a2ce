await BlazorPoll.PollApplication.Create(args).RunAsync();
