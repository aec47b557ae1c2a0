using MailProxy.Store.Engine.Copies;

namespace MailProxy.Store.Pairs;

/// <summary>
/// The standby's side of what comes before a catch-up: it sets aside what only it has, and sends that to the serving node. <see cref="StandbyAdmission"/>
/// answers.
/// </summary>
internal sealed class StandbyJoin(StoreParts parts, PairWire wire, PairHello serving)
{
    private const int RowsPerSurvey = 10_000;

    /// <summary>Returns what both nodes say if their folders belong to different stores.</summary>
    public static string Foreign(string standby, string serving) =>
        $"{standby} has the mail of another store than {serving}. Nothing was changed. Delete neither folder: if {serving} has begun anew on an empty disk, the "
        + "older mail is only in the other one. Follow \"Two different stores\" in docs/store-standby.md.";

    /// <summary>Returns the catch-up, which has begun. Returns null, and changes nothing, if an operator must choose between the two nodes.</summary>
    /// <exception cref="StoreUnusableException">This node has the mail of another store, or cannot set its own changes aside.</exception>
    public async Task<StoreCopy?> RunAsync(CancellationToken stop)
    {
        var (own, copy) = (NodeData.Of(parts), new StoreCopy(parts));
        if (serving.Data.StoreId is null || own.IsForeignTo(serving.Data))
        {
            throw serving.Data.StoreId is null ? new IOException("It has no store id.") : new StoreUnusableException(Foreign(parts.Options.Data, serving.Name));
        }

        var branch = own.Beyond(serving.Data);

        // A repair may have lost messages of any age, so the histories do not say what the serving node lacks after one.
        var needsSurvey = branch is null || branch is { Writes: > 0, Next: null } || serving.Data.Beyond(own)!.Has(TermKind.Repaired);
        var surveyed = needsSurvey ? await OwnThread.RunAsync(Survey) : ([], []);
        if (branch is null && own.IsComplete && surveyed.Links.Count + surveyed.Scripts.Count > 0 && !IsChosen(own))
        {
            wire.Send(PairFrame.Ready, writer => writer.Write(0UL));
            return null;
        }

        if (branch?.Writes > 0 || surveyed.Links.Count + surveyed.Scripts.Count > 0)
        {
            try
            {
                await new PartedMail(parts, branch, surveyed).SetAsideAsync(serving.Name, stop);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                throw new StoreUnusableException(
                    $"This node has changes that {serving.Name} lacks, and cannot set them aside: {error.Message} Remove the cause, then start the node.", error);
            }
        }

        await OwnThread.RunAsync(() =>
        {
            copy.Begin(serving.Data.StoreId.Value, PartedMail.OwnLinksOf(branch));
            parts.SetAside.Waiting().FindAll(path => SetAside.IsNoteworthy(path) && File.Exists(path))
                .ForEach(path => Offer(path, PairFrame.Offer, PairFrame.File));
            OfferMovedFiles();
            wire.Send(PairFrame.Ready, writer => writer.Write(1UL));
        });
        return copy;
    }

    // Without a common term, only an operator can have chosen the serving node. Or Consul did, when that node got the first history of the two.
    private bool IsChosen(NodeData own) => serving.Data.History!.Terms is var terms
        && (terms.Exists(term => term.Kind == TermKind.Promoted) || (own.History is null && !terms.Exists(term => term.Kind == TermKind.Unvouched)));

    private (HashSet<ulong> Links, HashSet<string> Scripts) Survey()
    {
        (HashSet<ulong> Links, HashSet<string> Scripts) lacking = ([], []);
        var rows =
            from table in (StoreTable[])[StoreTable.Structures, StoreTable.Sieve]
            from row in parts.Database.Rows(table, table == StoreTable.Sieve ? "S"u8.ToArray() : null)
            select (Table: table, row.Key, Digest: StandbyAdmission.DigestOf(row.Value));
        foreach (var page in rows.Chunk(RowsPerSurvey))
        {
            using var batch = new StoreBatch();
            Array.ForEach(page, row => batch.Put(row.Table, row.Key, row.Digest));
            wire.Send(PairFrame.Survey, writer => PairWire.Write(writer, batch.Octets.Span));
            foreach (var row in new StoreBatch.BatchReader(wire.ReadFrame() == PairFrame.Survey ? wire.ReadOctets() : throw new IOException("It has not answered.")))
            {
                _ = row.Table == StoreTable.Sieve ? lacking.Scripts.Add(Encoding.UTF8.GetString(row.Key[1..])) : lacking.Links.Add(StoreKeys.NumberOf(row.Key));
            }
        }

        return lacking;
    }

    // Commands reach only the serving node, so it needs what moves have set aside while this node served.
    private void OfferMovedFiles()
    {
        foreach (var path in parts.MovedAside.Paths())
        {
            Offer(path, PairFrame.MovedOffer, PairFrame.MovedFile);
        }
    }

    private void Offer(string path, PairFrame offer, PairFrame content)
    {
        var name = Encoding.UTF8.GetBytes(Path.GetFileName(path));
        wire.Send(offer, writer => PairWire.Write(writer, name));
        var answer = wire.ReadFrame() == PairFrame.Offer ? (OfferAnswer)wire.ReadNumber() : throw new IOException("It has not answered.");
        if (answer == OfferAnswer.PutBack)
        {
            parts.SetAside.Keep(path);
        }
        else if (answer == OfferAnswer.Wanted)
        {
            using var file = File.OpenRead(path);
            wire.Send(content, writer =>
            {
                PairWire.Write(writer, name);
                writer.Write((ulong)file.Length);
                file.CopyTo(writer.BaseStream);
            });
        }
    }
}
