namespace MailProxy.EndToEnd.Tests.Moves.Chaos;

/// <summary>An event in a chaos run.</summary>
/// <param name="At">The time by <see cref="ChaosClock"/>.</param>
/// <param name="User">The affected user, or empty for all users.</param>
/// <param name="Text">The description.</param>
internal sealed record ChaosEvent(double At, string User, string Text);
