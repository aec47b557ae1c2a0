namespace MailProxy.Routing.Rules;

/// <summary>The state in a user's pin (the Consul key with the user's route). It says whether the user's logins proceed or wait.</summary>
public enum PinState
{
    /// <summary>Logins go to the pin's store.</summary>
    Active,

    /// <summary>The user is on hold: new logins wait.</summary>
    Held,
}
