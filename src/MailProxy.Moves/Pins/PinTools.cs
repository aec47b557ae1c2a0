using MailProxy.Directory.Homes;

namespace MailProxy.Moves.Pins;

/// <summary>What it takes to remove pins.</summary>
/// <param name="Homes">Null if the settings let no home be written. Moves then leave their pins.</param>
/// <param name="Settle">The time between writing a home and asking the proxies.</param>
internal sealed record PinTools(IPinWitnesses Proxies, IHomeWriter? Homes, TimeSpan Settle);
