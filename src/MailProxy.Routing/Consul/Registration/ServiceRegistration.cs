namespace MailProxy.Routing.Consul.Registration;

/// <summary>
/// Keeps a service registered with the Consul agent until this object is disposed, and reports to the service's TTL check. Checks each minute that the agent
/// has not lost the registration.
/// </summary>
/// <param name="duplicates">Finds other processes with the same service id. Pass null if the id need not be checked.</param>
internal sealed class ServiceRegistration(
    IConsulClient consul, ServiceDefinition service, RegistrationTiming timing, DuplicateStoreFinder? duplicates, TimeProvider time, Random random,
    ILogger logger) : IAsyncDisposable
{
    // Two stores that start at the same moment may both register before they can see each other. The check for a duplicate id therefore runs again after the
    // registration.
    private const int DuplicateChecks = 2;

    private readonly Backoff _backoff = new(timing.FirstBackoff, timing.MaxBackoff, random);
    private readonly BackgroundLoop _loop = new();
    private readonly TaskCompletionSource _registered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _nameTaken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _checksLeft = duplicates is null ? 0 : DuplicateChecks;
    private bool _isRegistered;
    private bool _mustDeregister;
    private long _lastVerified;
    private string? _failure;

    // Null if unknown: after a failed report, and at the start, when the check may have an earlier process's warning.
    private StoreWarningCode?[]? _reportedCodes;
    private int _disposed;

    public void Start()
    {
        _mustDeregister = true;
        _loop.Run(RunAsync);
    }

    /// <summary>Completes when the agent has accepted the registration and the first report.</summary>
    /// <exception cref="StoreNameTakenException">Another process uses the same service id, so this service was not registered.</exception>
    public Task RegisteredAsync(CancellationToken cancellationToken) => _registered.Task.WaitAsync(cancellationToken);

    /// <summary>Completes when another process is found to use the same service id.</summary>
    public Task NameTaken => _nameTaken.Task;

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0)
        {
            return;
        }

        await _loop.DisposeAsync();
        if (_mustDeregister)
        {
            await DeregisterAsync();
        }

        consul.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            while (true)
            {
                await Task.Delay(await TurnAsync(), time, _loop.Token);
            }
        }
        catch (OperationCanceledException) when (_loop.IsStopping)
        {
            logger.LogDebug("The registration of {Service} ends", service.Id);
        }
        catch (StoreNameTakenException exception)
        {
            // Another process uses the same service id. Remove the registration only if it is still this process's own. The other process may have replaced it.
            _mustDeregister = await OwnsRegistrationAsync();
            logger.LogError("This store stops: {Problem}", exception.Message);
            _registered.TrySetException(exception);
            _nameTaken.TrySetResult();
        }
    }

    // Registers the service or reports to its check. Returns the time to wait before the next call.
    private async Task<TimeSpan> TurnAsync()
    {
        try
        {
            if (!_isRegistered || time.GetElapsedTime(_lastVerified) >= timing.Verify)
            {
                await RegisterAsync();
            }

            if (timing.Heartbeat is not null)
            {
                await ReportAsync();
            }

            if (_checksLeft > 0)
            {
                await RequireNameAsync(isRegistered: true);
                _checksLeft--;
            }

            Succeeded();
            return timing.Heartbeat ?? timing.Verify;
        }
        catch (ConsulException e)
        {
            return Failed(e);
        }
    }

    private async Task ReportAsync()
    {
        var check = "service:" + service.Id;
        var warnings = timing.Warnings();
        var output = CheckOutput.Write(warnings) ?? "";
        var codes = warnings.Select(warning => warning.Code).ToArray();
        var mayReplaceOthers = _reportedCodes is null || (_reportedCodes.Length > 0 && !_reportedCodes.SequenceEqual(codes));
        _reportedCodes = null;

        // An agent holds a new output back for minutes unless the status changes too (check_update_interval).
        // Proxies read the codes whatever the status is, so they see no gap between the two reports.
        if (warnings.Count > 0 && mayReplaceOthers)
        {
            await consul.Agent.UpdateCheckAsync(check, new CheckUpdate(HealthStatus.Passing, output), _loop.Token);
        }

        var status = warnings.Count == 0 ? HealthStatus.Passing : HealthStatus.Warning;
        await consul.Agent.UpdateCheckAsync(check, new CheckUpdate(status, output), _loop.Token);
        _reportedCodes = codes;
    }

    private async Task RegisterAsync()
    {
        if (_isRegistered && await consul.Agent.ServiceAsync(service.Id, _loop.Token) is null)
        {
            logger.LogWarning("The Consul agent at {Address} has lost service {Service}; registering it again", consul.Address, service.Id);
        }

        if (_checksLeft == DuplicateChecks)
        {
            await RequireNameAsync(isRegistered: false);
            await timing.Admit(_loop.Token);
        }

        await consul.Agent.RegisterServiceAsync(service, _loop.Token);
        _lastVerified = time.GetTimestamp();
        _isRegistered = true;
    }

    private async Task RequireNameAsync(bool isRegistered)
    {
        if (await duplicates!.FindAsync(isRegistered, _loop.Token) is { } problem)
        {
            throw new StoreNameTakenException(problem);
        }
    }

    private async Task<bool> OwnsRegistrationAsync()
    {
        try
        {
            return await consul.Agent.ServiceAsync(service.Id, _loop.Token) is { } there && there.Address == service.Address && there.Port == service.Port
                && there.Meta is { } meta && service.Meta.All(entry => meta.GetValueOrDefault(entry.Key) == entry.Value);
        }
        catch (Exception exception) when (exception is ConsulException or OperationCanceledException)
        {
            return false;
        }
    }

    private void Succeeded()
    {
        if (_registered.TrySetResult())
        {
            logger.LogInformation("Registered service {Service} ({Name}) with Consul at {Address}", service.Id, service.Name, consul.Address);
        }
        else if (_failure is not null)
        {
            logger.LogInformation("Service {Service} is registered with Consul again", service.Id);
        }

        _failure = null;
        _backoff.Reset();
    }

    private TimeSpan Failed(ConsulException e)
    {
        // A permanent fault means that the agent has lost the service or its check. The service is then registered again before the next report.
        _isRegistered = _isRegistered && e.Fault is not ConsulFault.Permanent;
        if (_failure != e.Message)
        {
            _failure = e.Message;
            logger.LogWarning("Service {Service} cannot be registered with Consul: {Problem}; trying again", service.Id, e.Message);
        }

        return _backoff.Next();
    }

    private async Task DeregisterAsync()
    {
        using var limit = new CancellationTokenSource(timing.DeregisterLimit, time);
        try
        {
            await consul.Agent.DeregisterServiceAsync(service.Id, limit.Token);
            logger.LogInformation("Deregistered service {Service}", service.Id);
        }
        catch (Exception e) when (e is ConsulException or OperationCanceledException)
        {
            logger.LogWarning("Service {Service} could not be deregistered ({Problem}); its check will turn critical", service.Id, e.Message);
        }
    }
}

/// <param name="Heartbeat">The time between two reports to the TTL check, or null if the service has no such check.</param>
internal sealed record RegistrationTiming(TimeSpan? Heartbeat)
{
    /// <summary>Returns the problems that the TTL check reports as a warning.</summary>
    public Func<IReadOnlyList<StoreWarning>> Warnings { get; init; } = () => [];

    /// <inheritdoc cref="StoreRegistrationOptions.Admit"/>
    public Func<CancellationToken, Task> Admit { get; init; } = _ => Task.CompletedTask;

    /// <summary>The time between two checks of the registration, which the agent may have lost.</summary>
    public TimeSpan Verify { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The first pause after a failure. Each further failure doubles the pause.</summary>
    public TimeSpan FirstBackoff { get; init; } = TimeSpan.FromMilliseconds(500);

    public TimeSpan MaxBackoff { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan DeregisterLimit { get; init; } = TimeSpan.FromSeconds(3);
}

/// <summary>This store's id belongs to another process or data folder. The message says what to do.</summary>
public sealed class StoreNameTakenException(string message) : IOException(message);
