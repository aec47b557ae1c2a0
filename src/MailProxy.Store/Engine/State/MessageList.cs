namespace MailProxy.Store.Engine.State;

/// <summary>Functions for lists of messages that are sorted by UID.</summary>
internal static class MessageList
{
    /// <summary>Returns the index of the message with this UID, or -1 if there is none.</summary>
    public static int IndexOf(List<StoredMessage> messages, uint uid)
    {
        var low = 0;
        var high = messages.Count - 1;
        while (low <= high)
        {
            var middle = (low + high) >>> 1;
            var found = messages[middle].Entry.Uid;
            if (found == uid)
            {
                return middle;
            }

            if (found < uid)
            {
                low = middle + 1;
            }
            else
            {
                high = middle - 1;
            }
        }

        return -1;
    }

    /// <summary>
    /// Applies changes to a list. If the message of a change is null, the message with this UID is removed. New UIDs must come in ascending order. Applying the
    /// same changes again has no effect.
    /// </summary>
    public static void Apply(List<StoredMessage> messages, IEnumerable<KeyValuePair<uint, StoredMessage?>> changes)
    {
        HashSet<uint>? gone = null;
        foreach ((var uid, var change) in changes)
        {
            if (change is not { } message)
            {
                (gone ??= []).Add(uid);
                continue;
            }

            // A UID that is not in the list belongs to a new message if it is higher than all UIDs in the list. Otherwise, the message was removed before the
            // list was read, and must not be added again.
            var index = IndexOf(messages, uid);
            if (index >= 0)
            {
                messages[index] = message;
            }
            else if (messages.Count == 0 || messages[^1].Entry.Uid < uid)
            {
                messages.Add(message);
            }
        }

        if (gone is not null)
        {
            messages.RemoveAll(message => gone.Contains(message.Entry.Uid));
        }
    }
}
