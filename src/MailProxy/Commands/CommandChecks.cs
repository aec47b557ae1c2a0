using System.CommandLine.Parsing;

namespace MailProxy.Commands;

internal static class CommandChecks
{
    /// <summary>Makes an option accept only numbers in a range. Text that is not a number is ignored here, because another check refuses it.</summary>
    public static void RequireNumber(Option option, int min, int max) => option.Validators.Add(result =>
    {
        if (result.Tokens is [var token] && int.TryParse(token.Value, NumberStyles.Integer, CultureInfo.InvariantCulture, out var number)
            && (number < min || number > max))
        {
            result.AddError($"{option.Name} takes a number from {min} to {max}.");
        }
    });

    public static Action<SymbolResult> StoreIdCheck(string name) => result =>
    {
        if (result.Tokens is [var token] && StoreId.Problem(token.Value) is { } problem)
        {
            result.AddError($"{name}: {problem}.");
        }
    };
}
