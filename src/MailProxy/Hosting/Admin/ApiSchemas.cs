using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.OpenApi;

namespace MailProxy.Hosting.Admin;

/// <summary>
/// Makes the schemas of the API's description from the contracts by which the answers are serialized. ASP.NET's own generator knows only one form of JSON for
/// all routes, and ours differ in their enumerations and in fields that are null.
/// </summary>
internal sealed class ApiSchemas(OpenApiDocument document)
{
    private readonly Dictionary<string, Type> _named = [];

    /// <summary>Returns the values of an enumeration in a schema; null for none.</summary>
    public static IList<JsonNode>? Texts(IEnumerable<string> values) => values.Select(value => (JsonNode)value).ToList() is { Count: > 0 } all ? all : null;

    public IOpenApiSchema OneOf(IReadOnlyList<Type> types, JsonSerializerOptions json) =>
        types is [var only] ? Of(only, json) : new OpenApiSchema { OneOf = [.. types.Select(type => Of(type, json))] };

    /// <summary>Adds a record to the document's components, and returns its name there.</summary>
    public string NameOf(Type type, JsonSerializerOptions json)
    {
        if (!_named.TryAdd(type.Name, type))
        {
            return _named[type.Name] == type ? type.Name : throw new InvalidOperationException($"Two types in the API have the name {type.Name}.");
        }

        // An internal property is only for the requests between nodes.
        var fields = json.GetTypeInfo(type).Properties
            .Where(field => field is { Get: not null, AttributeProvider: not System.Reflection.PropertyInfo { GetMethod.IsPublic: false } }).ToList();
        document.AddComponent<IOpenApiSchema>(type.Name, new OpenApiSchema
        {
            Type = JsonSchemaType.Object,
            Properties = fields.ToDictionary(field => field.Name, field => Of(field.PropertyType, json, field.IsGetNullable)),
            Required = fields.Where(field => !field.IsGetNullable && !MayBeLeftOut(field)).Select(field => field.Name).ToHashSet(),
        });
        return type.Name;
    }

    public IOpenApiSchema Of(Type declared, JsonSerializerOptions json, bool mayBeNull = false)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;

        // A proxy passes a user's route on as JSON, because its admin API is in a lower layer than the route's type.
        var contract = type == typeof(JsonElement) ? OperationJson.Routes.GetTypeInfo(typeof(RouteReport)) : json.GetTypeInfo(type);
        if (contract.Kind == JsonTypeInfoKind.Object)
        {
            var reference = new OpenApiSchemaReference(NameOf(contract.Type, contract.Options), document);
            return mayBeNull ? new OpenApiSchema { OneOf = [new OpenApiSchema { Type = JsonSchemaType.Null }, reference] } : reference;
        }

        var schema = contract.Kind switch
        {
            JsonTypeInfoKind.Enumerable => new OpenApiSchema { Type = JsonSchemaType.Array, Items = Of(contract.ElementType!, json) },
            JsonTypeInfoKind.Dictionary => new OpenApiSchema { Type = JsonSchemaType.Object, AdditionalProperties = Of(contract.ElementType!, json) },
            _ => Simple(type, json),
        };
        if (mayBeNull)
        {
            schema.Type |= JsonSchemaType.Null;
            schema.Enum?.Add(JsonNullSentinel.JsonNull);
        }

        return schema;
    }

    private static bool MayBeLeftOut(JsonPropertyInfo field) => field.AttributeProvider?.IsDefined(typeof(JsonIgnoreAttribute), inherit: false) == true;

    private static OpenApiSchema Simple(Type type, JsonSerializerOptions json) => type.IsEnum
        ? new() { Type = JsonSchemaType.String, Enum = Texts(Enum.GetValuesAsUnderlyingType(type).Cast<object>().Select(value => NameIn(json, type, value))) }
        : type == typeof(bool) ? new() { Type = JsonSchemaType.Boolean }
        : type == typeof(int) ? new() { Type = JsonSchemaType.Integer, Format = "int32" }
        : type == typeof(long) || type == typeof(ulong) ? new() { Type = JsonSchemaType.Integer, Format = "int64" }
        : type == typeof(double) ? new() { Type = JsonSchemaType.Number, Format = "double" }
        : type == typeof(DateTimeOffset) ? new() { Type = JsonSchemaType.String, Format = "date-time" }
        : type == typeof(byte[]) ? new() { Type = JsonSchemaType.String, Format = "byte" }
        : type == typeof(string) || type == typeof(Uri) ? new() { Type = JsonSchemaType.String }
        : throw new InvalidOperationException($"The API's description has no schema for {type}.");

    private static string NameIn(JsonSerializerOptions json, Type type, object value) =>
        JsonSerializer.SerializeToElement(Enum.ToObject(type, value), type, json).GetString()!;
}
