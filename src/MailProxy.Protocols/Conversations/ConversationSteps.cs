using System.Runtime.CompilerServices;

namespace MailProxy.Protocols.Conversations;

/// <summary>
/// Passes octets to a conversation, which reads them step by step. Stops after the last octet, or at the first octet that must not be sent on. The type
/// parameter is a struct, so that nothing is boxed and the compiler generates separate code for each protocol.
/// </summary>
internal static class ConversationSteps
{
    /// <summary>
    /// Returns the number of octets that may be sent on. Pass a constant as <paramref name="isFromClient"/>, so that the compiler removes the code for the
    /// other direction.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Run<T>(ref T conversation, bool isFromClient, ReadOnlySpan<byte> octets)
        where T : struct, IConversation, IConversationSteps
    {
        var at = 0;
        while (at < octets.Length)
        {
            var unseen = isFromClient ? conversation.UnseenFromClient : conversation.UnseenFromStore;
            if (unseen > 0)
            {
                var passed = (int)Math.Min(unseen, octets.Length - at);
                if (isFromClient)
                {
                    conversation.PassFromClient(passed);
                }
                else
                {
                    conversation.PassFromStore(passed);
                }

                at += passed;
            }
            else if (isFromClient ? conversation.IsClientHeld : conversation.IsStoreHeld)
            {
                return at;
            }
            else
            {
                at += isFromClient ? conversation.ClientStep(octets[at..]) : conversation.StoreStep(octets[at..]);
            }
        }

        return at;
    }

    /// <summary>
    /// Returns true if the octets contain an LF. <paramref name="length"/> counts the octets up to and including the first LF. If there is no LF, it counts all
    /// octets.
    /// </summary>
    public static bool HasLineEnd(ReadOnlySpan<byte> octets, out int length)
    {
        length = octets.IndexOf((byte)'\n') + 1;
        if (length > 0)
        {
            return true;
        }

        length = octets.Length;
        return false;
    }
}
