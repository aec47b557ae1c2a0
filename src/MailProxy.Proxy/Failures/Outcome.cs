namespace MailProxy.Proxy.Failures;

/// <summary>
/// The result of one step of a session: a value, or a failure. Every async method that awaits this struct keeps a copy of it. To keep these copies small, the
/// struct has only two fields, both of them references.
/// </summary>
internal readonly struct Outcome<T>
    where T : class
{
    private readonly FailureReport? _report;

    private Outcome(T? value, FailureReport? report) => (Value, _report) = (value, report);

    public T? Value { get; }

    public FailureReport? Report => _report;

    /// <summary>The kind of failure, valid only if the step failed.</summary>
    public ProxyFailure Failure => _report?.Failure ?? default;

    /// <summary>The reason why the step failed, with the store's name and address. The text is only for the log: the client must never see it.</summary>
    public string Detail => _report?.Detail ?? "";

    /// <summary>The reason why the step failed, without the store's name and address.</summary>
    public string Reason => _report?.Reason ?? "";

    public string? UserText => _report?.UserText;

    public RefusalWords? Refusal => _report?.Refusal;

    public UserReferral? Referral => _report?.Referral;

    [MemberNotNullWhen(true, nameof(Value))]
    public bool IsDone => Value is not null;

    public static implicit operator Outcome<T>(T value) => new(value, null);

    /// <summary>
    /// Makes a result from a value. This method is needed only if the value's type is an interface, because C# does not convert interfaces implicitly.
    /// </summary>
    public static Outcome<T> Done(T value) => new(value, null);

    public static Outcome<T> Failed(ProxyFailure failure, string detail = "", string? userText = null) =>
        new(null, new FailureReport(failure, detail, userText));

    internal static Outcome<T> Failed(FailureReport? report) => new(null, report);

    /// <summary>Converts a failure to the result type of another step.</summary>
    public Outcome<TOther> As<TOther>()
        where TOther : class => Outcome<TOther>.Failed(_report);
}
