namespace MailProxy.Routing.Consul.Client.Model;

/// <summary>An agent in the answer of <c>/v1/agent/members</c>.</summary>
internal sealed record AgentMember(int Status, Dictionary<string, string>? Tags)
{
    public const int Alive = 1;
}
