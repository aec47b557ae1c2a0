using MailProxy.Store.Engine.Copies;

namespace MailProxy.Store.Pairs;

/// <summary>
/// Decides whether a node may begin to serve. If both nodes are there, their data decide. The pair's record decides only for a node that is alone, and only
/// if neither the node nor its data show that the record or the data have gone back in time.
/// </summary>
/// <param name="record">The record in Consul, or null if there is none.</param>
internal sealed class TurnRules(PairPartner partner, NodeData own, PairRecord? record)
{
    private const string Promote = "If it is lost for good, stop this node and run mailproxy store promote --accept-loss.";

    private readonly PairRecord? _trusted = record?.Change >= partner.SeenChange ? record : null;

    /// <summary>True if the record says that this node has all acknowledged mail, and the data agree.</summary>
    public bool IsVouched => _trusted is not null && (_trusted.Serving == partner.Name || _trusted.Standby == partner.Name) && own.Reaches(_trusted);

    /// <summary>True if the record names this node as the standby of the serving node that it has just followed.</summary>
    public bool MayTakeOver(string serving) => IsVouched && _trusted!.Serving == serving;

    /// <summary>Returns null if this node may serve, and otherwise what it waits for.</summary>
    /// <param name="other">The other node, if it has answered that it waits too.</param>
    /// <param name="hasWaited">True if a standby has had time to take over since this node started.</param>
    public WaitReason? ReasonToWait(PairHello? other, bool hasWaited)
    {
        if (other is not null && own.CompareTo(other.Data) is { } order)
        {
            return Beside(other, order);
        }

        if (own.IsComplete)
        {
            return Alone(hasWaited);
        }

        return other is null
            ? new("This node waits for the other node, because its own copy is incomplete")
            : new("This node waits for a complete copy, which neither node has. Stop one, and run mailproxy store repair --accept-incomplete there.");
    }

    /// <summary>
    /// Returns what clients may know beyond this node's data, or null if nothing. Only a look at the other node can rule out that it has served meanwhile.
    /// </summary>
    /// <param name="known">The name under which this node knew the other one before.</param>
    public Setback? SetbackBeside(PairHello? other, string? known)
    {
        var theirs = other?.Data.Beyond(own);
        var isBehind = other is null || other.Name != known || !other.Data.IsComplete || other.Data.Setback is not null || theirs is not { Acknowledged: 0 }
            || other.Data.SkippedUids > own.SkippedUids;
        var hasHadPartner = known is not null || other?.Data.HasMail == true || (own is { History: null, StoreId: not null } && !IsVouched);
        var since = theirs?.Next?.Time ?? own.History?.Time ?? Setback.LongAgo.ToUnixTimeSeconds();
        return isBehind && hasHadPartner ? new(since, Math.Max(other?.Data.SkippedUids ?? 0, own.SkippedUids) - own.SkippedUids) : null;
    }

    private WaitReason? Beside(PairHello other, int order)
    {
        var isNamed = _trusted?.Serving == partner.Name || (_trusted?.Serving != other.Name && string.CompareOrdinal(partner.Name, other.Name) < 0);
        if (order < 0 || (order == 0 && !isNamed))
        {
            return new($"This node waits for {other.Name}, {(order < 0 ? "whose data are newer" : "which has the same data")}");
        }

        var isTheirRecord = new[] { _trusted?.Serving, _trusted?.Standby }.Intersect([partner.Name, other.Name]).Any();
        return _trusted is null || (isTheirRecord && (own.Reaches(_trusted) || other.Data.Reaches(_trusted))) ? null
            : new($"This node waits for the data of {_trusted.Serving} in term {_trusted.Term}, which neither node has. To go on without them, stop this node "
                + "and run mailproxy store promote --accept-loss.", WaitCode.MayNeedPromotion);
    }

    private WaitReason? Alone(bool hasWaited)
    {
        if (partner.Other is null && _trusted is null && (record is null ? partner.HasServedLast : record.Serving == partner.Name))
        {
            // An empty folder may replace a lost disk. Only the other node knows that, and it calls this one.
            return own.StoreId is null && !own.HasMail && !hasWaited
                ? new("This node is empty, and listens for another node before it begins a new store") : null;
        }

        if (!IsVouched)
        {
            return Unvouched();
        }

        if (own.Setback?.IsKnownOld == true && partner.Other is not null && own.History?.Terms[^1].Kind != TermKind.Promoted)
        {
            return OrPromote("This node waits for the other node, because its own folder is a copy or has been repaired.");
        }

        var isStandbysTurn = _trusted!.Serving == partner.Name && _trusted.Standby is not null && !hasWaited;
        return isStandbysTurn ? new("This node waits for its standby to take over") : null;
    }

    private WaitReason Unvouched()
    {
        if (_trusted is null && !own.HasMail && partner.Other is null)
        {
            return new("This node waits for the first node of its pair");
        }

        if (_trusted is null)
        {
            var which = partner.Other is null ? "first" : "other";
            return OrPromote($"This node waits for the {which} node, because Consul's record of the pair is missing or old.");
        }

        if (_trusted.Serving == partner.Name || _trusted.Standby == partner.Name)
        {
            return OrPromote("This node waits for the other node, because its own data are older than Consul's record of the pair.");
        }

        return new($"This node waits for {_trusted.Serving}, which serves the store", WaitCode.OtherServes);
    }

    private static WaitReason OrPromote(string text) => new($"{text} {Promote}", WaitCode.MayNeedPromotion);
}

internal sealed record WaitReason(string Text, WaitCode Code = WaitCode.Plain);

internal enum WaitCode
{
    Plain,

    /// <summary>The record names another node as the serving one, so that node should answer.</summary>
    OtherServes,

    /// <summary>The wait may last until an operator promotes this node.</summary>
    MayNeedPromotion,
}
