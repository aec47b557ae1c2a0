using static MailProxy.Testing.Mistakes.Verb;

namespace MailProxy.Testing.Mistakes;

/// <summary>The beginnings of real orders. A loss needs several steps that meet, which is too rare by chance.</summary>
internal sealed class Scenarios(OrderMaker random)
{
    // Only this shows whether a set-aside file was made to expire.
    private static readonly Step[] YearLater = [Do(PassYear), Do(PurgeUser)];

    /// <summary>They take turns, so that any 60 seeds in a row have each four times, and 12 orders without a fault.</summary>
    public Scenario Choose(int seed)
    {
        if (!OrderMaker.IsBadDay(seed))
        {
            return WithoutFault(seed / 5);
        }

        var (round, turn) = Math.DivRem(seed - 1 - seed / 5, 12);
        return turn switch
        {
            0 => StalledBackup(round),
            1 => SharedAttachments(),
            2 => DamagedStore(LoseKey, Feature.MailCrypt, round),
            3 => Failover(),
            4 => LostMailDisk(),
            5 => DamagedStore(RemoveFile, Feature.None, round),
            6 => StalledConnection(Enum.GetValues<Service>()[1 + round % 4]),
            7 => DamagedStore(LosePlugin, random.OneOf(Feature.Zlib, Feature.MailCrypt), round),
            8 => HiddenFolder(),
            9 => DamagedStore(CutFile, Feature.None, round),
            10 => UnreadableCopy(),
            _ => new(random.MakeSite(Enum.GetValues<Flaw>()[1 + round % 4]), []),
        };
    }

    // The choice 0 means the user's own store.
    private static Step Do(Verb verb, int choice = 0) => new(verb, Site.Alice, choice);

    private static Site Of(params SiteStore[] stores) => new(stores, Flaw.None);

    private SiteStore Dovecot(Feature features = Feature.None) =>
        new("", random.OneOf(Server.Maildir, Server.Sdbox, Server.Mdbox)) { Features = features };

    private SiteStore AnyStore() => random.Chance(25) ? new("", Server.Reference) : Dovecot();

    private Step[] MoveAndPurge()
    {
        var move = Do(random.OneOf(Move, Move, Drain));
        return random.Chance(50) ? [move with { Purges = true }] : [move, Do(random.OneOf(PurgeUser, PurgeStore), choice: 1)];
    }

    private Scenario WithoutFault(int number) => (number % 4) switch
    {
        0 => new(random.MakeSite(Flaw.None), []),
        1 => new(Of(Dovecot(), Dovecot()), []),
        2 => new(Of(Dovecot(Feature.Replica), AnyStore()), []),
        _ => new(Of(AnyStore(), Dovecot()), []),
    };

    // The backup wakes after the route has changed, and new mail has come.
    private Scenario StalledBackup(int round)
    {
        var stalled = Do(Move) with { Mishap = Mishap.Stalled, Service = Service.Dsync };
        Step[] again = round % 2 == 0 ? [Do(Resume)] : [Do(Abort), Do(Move) with { Purges = true }];
        return new(Of(Dovecot(), Dovecot()), [stalled, .. again, Do(Deliver), Do(Wake)], Feature.LazyExpunge);
    }

    private Scenario StalledConnection(Service service)
    {
        var stalled = Do(Move) with { Mishap = Mishap.Stalled, Service = service, Moment = random.Below(100), Purges = true };
        var repair = Do(random.OneOf(Resume, Abort));
        Step[] steps = [stalled, repair, Do(Deliver), Do(MoveBack), Do(Verb.File, choice: 1), Do(Wake)];
        return new(Of(Dovecot(), Dovecot()), steps);
    }

    // The copied home refers to the same attachments, which the purge of the old copy deletes.
    private Scenario SharedAttachments()
    {
        var store = new SiteStore("", random.OneOf(Server.Sdbox, Server.Mdbox)) { Features = Feature.SharedAttachments };
        var unlike = Feature.MailCrypt | Feature.Zlib | Feature.IndexDisk;
        return new(Of(store, store), [Do(CopyHome), .. MoveAndPurge()], unlike | Feature.LazyExpunge);
    }

    // The new store lists the copied mail, but has another key.
    private Scenario UnreadableCopy()
    {
        var store = Dovecot(Feature.MailCrypt);
        return new(Of(store, store), [Do(CopyHome), .. MoveAndPurge(), .. YearLater], Feature.IndexDisk);
    }

    // The old copy has the only readable mail. Since the user has archived it, a move back would expunge it there.
    private Scenario DamagedStore(Verb damage, Feature needed, int round)
    {
        var deleter = round % 2 == 0 ? MoveBack : PurgeUser;
        Step[] steps = [Do(Move), Do(Archive), Do(damage), Do(deleter), .. YearLater];
        return new(Of(AnyStore(), Dovecot(needed)), steps, Feature.LazyExpunge);
    }

    // The indexes keep the counters, so the mailbox looks as if the user had deleted all mail.
    private Scenario LostMailDisk() =>
        new(Of(AnyStore(), Dovecot(Feature.IndexDisk)), [Do(Move), Do(EmptyDisk), Do(Deliver), Do(PurgeUser), .. YearLater]);

    // Only the server that is cut off has the newest message. On its return, the replication deletes the purged folder.
    private Scenario Failover() => new(
        Of(Dovecot(Feature.Replica), AnyStore()),
        [Do(Replicate), Do(Verb.File, choice: 1), Do(FailOver), .. MoveAndPurge(), Do(ReturnServer)]);

    // A move by IMAP does not see the folder, and the move back mirrors that.
    private Scenario HiddenFolder() => new(
        Of(Dovecot(Feature.Acl | Feature.HiddenFolder), new("", Server.Reference)),
        [Do(FileHidden), Do(Move), Do(random.OneOf(MoveBack, MoveBack, PurgeUser))]);
}

/// <param name="Site">Its stores have no ids yet, and only the features that the steps need.</param>
/// <param name="Excluded">The features that would take the danger out of the steps.</param>
internal sealed record Scenario(Site Site, IReadOnlyList<Step> Steps, Feature Excluded = Feature.None);
