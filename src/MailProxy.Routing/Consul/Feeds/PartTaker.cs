namespace MailProxy.Routing.Consul.Feeds;

/// <summary>Gets the keys of a part. For the gaps after a fork, the beginning ends with NUL.</summary>
internal delegate void PartTaker(string beginning, ConsulAnswer<IReadOnlyList<KvPair>> answer);
