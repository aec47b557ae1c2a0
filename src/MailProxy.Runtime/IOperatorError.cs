namespace MailProxy.Runtime;

/// <summary>Marks an exception whose message tells an operator what to do, and which needs no stack trace.</summary>
public interface IOperatorError;
