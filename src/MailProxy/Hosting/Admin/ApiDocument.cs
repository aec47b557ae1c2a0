using Microsoft.OpenApi;

namespace MailProxy.Hosting.Admin;

/// <summary>Describes the API in the form of OpenAPI. The document is at <c>/api/v1/openapi.json</c>.</summary>
internal static class ApiDocument
{
    private const string Scheme = "token";
    private const string Json = "application/json";

    public static void Describe(OpenApiDocument document)
    {
        document.Info = new OpenApiInfo
        {
            Title = "MailProxy",
            Version = ProgramVersion.Text,
            Description = "Operators' commands over HTTP. The answers are those of the commands with --json.",
        };
        document.Paths = [];
        document.Components ??= new OpenApiComponents();
        var schemas = new ApiSchemas(document);
        foreach (var path in OperationTable.All.SelectMany(operation => operation.Routes.Select(route => (operation, route))).GroupBy(row => row.route.Path))
        {
            var item = new OpenApiPathItem();
            foreach (var (operation, route) in path)
            {
                item.AddOperation(new HttpMethod(route.Method), Describe(operation, route, schemas));
            }

            document.Paths.Add(OperatorApi.Root + path.Key, item);
        }

        document.AddComponent<IOpenApiSecurityScheme>(Scheme, new OpenApiSecurityScheme { Type = SecuritySchemeType.Http, Scheme = "bearer" });
        document.Security = [new OpenApiSecurityRequirement { [new OpenApiSecuritySchemeReference(Scheme, document)] = [] }];
    }

    private static OpenApiOperation Describe(Operation operation, ApiRoute route, ApiSchemas schemas)
    {
        var results = route.IsLive ? [] : route.Returns.Count > 0 ? route.Returns : [Answer.BodyTypeOf(operation.AnswerType)];
        var content = new Dictionary<string, OpenApiMediaType>();
        if (!route.IsLive)
        {
            content[Json] = new() { Schema = schemas.OneOf(results, operation.Json) };
        }

        if (operation.TellsProgress)
        {
            content[EventStream.ContentType] = new() { Schema = new OpenApiSchema { Type = JsonSchemaType.String } };
        }

        var reports = string.Join(", ", route.Reports.Concat(operation.TellsProgress ? results : []).Select(type => schemas.NameOf(type, operation.Json)));
        var events = $"events. Each event \"out\" has a report ({reports}), each event \"error\" has a text, and the event \"exit\" has the exit code.";
        return new OpenApiOperation
        {
            OperationId = route.Method.ToLowerInvariant()
                + string.Concat(route.Path.Split('/', '{', '}').Where(part => part.Length > 0).Select(part => char.ToUpperInvariant(part[0]) + part[1..])),
            Summary = route.Summary,
            Description = $"The same as `mailproxy {operation.Command}{(route.Flag is null ? "" : $" --{route.Flag}")}`.",
            Parameters =
            [
                .. route.Placeholders.Select(name => Describe(operation, name, ParameterLocation.Path, isRequired: true)),
                .. route.Needs.Select(name => Describe(operation, name, ParameterLocation.Query, isRequired: true)),
                .. route.Options.Select(name => Describe(operation, name, ParameterLocation.Query, isRequired: false)),
            ],
            Responses = new OpenApiResponses
            {
                ["200"] = new OpenApiResponse
                {
                    Description = route.IsLive ? $"A stream of {events}"
                        : operation.TellsProgress ? $"The last report. With Accept: text/event-stream, a stream of {events}" : "The answer.",
                    Content = content,
                },
                ["default"] = new OpenApiResponse
                {
                    Description = "What went wrong (RFC 9457).",
                    Content = new Dictionary<string, OpenApiMediaType>
                    {
                        [AdminProblem.ContentType] = new() { Schema = schemas.Of(typeof(AdminProblem), OperationJson.Indented) },
                    },
                },
            },
        };
    }

    private static OpenApiParameter Describe(Operation operation, string name, ParameterLocation place, bool isRequired)
    {
        var parameter = operation.Parameters.Single(parameter => parameter.Name == name);
        var schema = parameter.Type == typeof(int)
            ? new OpenApiSchema { Type = JsonSchemaType.Integer, Format = "int32", Minimum = Text(parameter.Rules.Min), Maximum = Text(parameter.Rules.Max) }
            : parameter.Type == typeof(bool) ? new OpenApiSchema { Type = JsonSchemaType.Boolean }
            : new OpenApiSchema { Type = JsonSchemaType.String, Enum = ApiSchemas.Texts(parameter.Values) };
        return new() { Name = name, In = place, Required = isRequired, Description = parameter.Rules.Description, Schema = schema };

        static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
    }
}
