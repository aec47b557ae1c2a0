using MailProxy.Operations.Mail;
using static MailProxy.Operations.Status.ProblemKinds;

namespace MailProxy.Operations.Status;

/// <summary>Finds the problems that show only in the answers of all proxies together, or in their silence.</summary>
internal static class AnswerFindings
{
    public static IEnumerable<Finding> Of(IReadOnlyList<NodeAnswer<NodeFindings>> answers)
    {
        var nodes = answers.Values();
        if (nodes.Count == 0)
        {
            return [NoProxy.At("", answers is [var first, ..] ? $"{first.Proxy.Node}: {first.Problem}" : "Consul lists none")];
        }

        return
        [
            .. OfNobodyServing(nodes),
            .. answers.Unanswered().Select(proxy => ProxySilent.At(proxy.Node, proxy.Problem)),
            .. answers.Where(answer => answer is { Proxy.HasLostConsul: true, Value: not null }).Select(OfLostConsul),
            .. nodes.Where(node => node.IsLooking).Select(node => NotChecked.At("", $"{node.Node} has not finished its probes")),
            .. OfSenders(nodes),
        ];
    }

    private static IEnumerable<Finding> OfNobodyServing(IReadOnlyList<NodeFindings> nodes)
    {
        var proxies = nodes.Where(node => node.ServesNobody != true).ToList();
        if (proxies.Count == 0)
        {
            yield return NoServingProxy.At("", "only nodes without listeners answer");
        }
        else if (proxies.TrueForAll(node => node.Findings.Any(ProxyDrained.Is)))
        {
            yield return NoServingProxy.At("", "each one that answers is out of service");
        }
    }

    private static Finding OfLostConsul(NodeAnswer<NodeFindings> answer)
    {
        var told = answer.Value!.Findings.FirstOrDefault(NodeCorrections.IsAboutConsul);
        return ProxyLostConsul.At(answer.Proxy.Node, told?.Detail ?? "it has no session there", told?.Since);
    }

    private static IEnumerable<Finding> OfSenders(IReadOnlyList<NodeFindings> nodes)
    {
        var alarm = nodes.Select(node => node.AlarmRecipients).Where(count => count > 0).DefaultIfEmpty(int.MaxValue).Min();
        foreach (var sender in SendersAnswer.Add(nodes.SelectMany(node => node.Senders)))
        {
            if (sender.Recipients >= alarm && !sender.IsLocked)
            {
                var detail = $"{sender.Recipients} recipients in other domains within an hour, last from {sender.Client}";
                yield return HeavySender.At(sender.User, detail, sender.Since);
            }
        }
    }
}
