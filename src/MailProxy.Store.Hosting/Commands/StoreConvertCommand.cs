using MailProxy.Store.Engine.Copies;
using MailProxy.Store.Mime;

namespace MailProxy.Store.Hosting.Commands;

/// <summary><c>mailproxy store convert ENGINE</c>: converts the data folder of a stopped store to another storage engine. See docs/store-engines.md.</summary>
internal static class StoreConvertCommand
{
    public static Command Create()
    {
        var engine = new Argument<string>("ENGINE") { Description = "The new engine." }.AcceptOnlyFromAmong("heap", "hashed", "database", "maildir");
        var skip = new Option<bool>("--skip-damaged") { Description = "Leave damaged messages out, instead of converting nothing." };
        return StoreDataCommand.With(
            new Command("convert", "Give a stopped store another engine. May be interrupted at any time; a second run continues.") { engine, skip },
            async (parsed, config, counts, logger, stop) =>
            {
                StoreDataCommand.RequireOwner(config.Store);
                var name = parsed.GetRequiredValue(engine);
                var conversion = new StoreConversion(config.Store, new MimeKitMessageAnalyzer(), counts, logger, TimeProvider.System)
                {
                    SkipsDamaged = parsed.GetValue(skip),
                };
                return await conversion.RunAsync(Enum.Parse<EngineKind>(name, ignoreCase: true), stop)
                    ? $"Converted {StoreDataCommand.Describe(counts)}. {config.Store.Data} has the engine {name} now.\n"
                        + (conversion.From == EngineKind.Database
                            ? $"The schema {config.Store.Database.Schema} has the mail as it was. Drop it and remove {conversion.Before} when the store works well."
                            : $"{conversion.Before} has the mail as it was. Remove it when the store works well.")
                    : $"{config.Store.Data} has the engine {name} already.";
            },
            skip);
    }
}
