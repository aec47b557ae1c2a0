using MailProxy.Operations.Moving;

namespace MailProxy.Commands;

/// <summary>Prints an operation's reports and its result, as text or as JSON.</summary>
internal sealed class AnswerPrinter(Operation operation, bool isJson, TextWriter output, TextWriter errors)
{
    // Several moves, or several proxies, report at the same time.
    private readonly TextWriter _output = TextWriter.Synchronized(output);

    /// <summary>See <see cref="OperationCall.Remarks"/>.</summary>
    public TextWriter? Remarks => isJson ? null : _output;

    public void Print(Answer answer)
    {
        if (output is Terminal terminal && answer is MoveAnswer { Value: BulkMoveProgress progress } && terminal.TryShow(progress))
        {
            return;
        }

        if ((isJson ? operation.JsonOf(answer) : answer.ToText()) is { } text)
        {
            (!isJson && answer is MoveAnswer { Value: MoveProblem } ? errors : _output).WriteLine(text);
        }
    }

    /// <summary>Waits for the operation, prints its result or its error, and returns the exit code.</summary>
    public async Task<int> EndAsync(Task<Answer> running)
    {
        try
        {
            var answer = await running;
            Print(answer);
            foreach (var gap in answer.Warnings(isChange: operation.Effect == Effect.Changes))
            {
                await errors.WriteLineAsync(gap);
            }

            return answer.ExitCode;
        }
        catch (OperationException exception)
        {
            await errors.WriteLineAsync(exception.Message);
            return operation.FailureCode ?? exception.ExitCode;
        }
    }
}
