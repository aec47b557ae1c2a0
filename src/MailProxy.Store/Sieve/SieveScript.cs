namespace MailProxy.Store.Sieve;

/// <summary>A script that has been read and checked (RFC 5228).</summary>
internal sealed record SieveScript(IReadOnlyList<SieveNode> Commands, bool HasVariables)
{
    /// <summary>The maximum size of a script in octets.</summary>
    public const int MaxOctets = UserScripts.MaxOctets;

    /// <summary>Returns null if the script is invalid.</summary>
    /// <param name="maySend">False to treat the commands <c>redirect</c> and <c>vacation</c> as errors.</param>
    /// <param name="error">The first error, which begins with its line number. Empty if the script is valid.</param>
    public static SieveScript? TryRead(string text, bool maySend, out string error)
    {
        error = "";
        try
        {
            var commands = Encoding.UTF8.GetByteCount(text) <= MaxOctets ? SieveParser.Parse(text) : throw new SieveException(1, "the script is too large.");
            var checker = new SieveChecker(maySend);
            checker.Check(commands);
            return new(commands, checker.HasVariables);
        }
        catch (SieveException exception)
        {
            error = exception.Message;
            return null;
        }
    }
}
