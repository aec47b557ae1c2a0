namespace MailProxy.Routing.Catalog;

public static class StoreServices
{
    /// <summary>True for the services by which mail is delivered.</summary>
    public static bool TakesMail(this StoreService service) => service is StoreService.Lmtp or StoreService.Smtp;
}
