namespace MailProxy.Operations.Status;

public sealed record TrafficRequest : Request<TrafficAnswer>
{
    [Option("Also count the last day. The JSON has it in steps of five minutes.")]
    public bool Day { get; init; }
}
