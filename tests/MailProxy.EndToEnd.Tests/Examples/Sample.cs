using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using MailProxy.Operations;
using MailProxy.Proxy.Login.Route;
using MailProxy.Runtime;

namespace MailProxy.EndToEnd.Tests.Examples;

/// <summary>
/// Makes up an answer from its type, so that a new field is in the examples without anybody adding it. A value depends
/// only on its field's type, so that a new field changes no other line.
/// </summary>
internal sealed class Sample
{
    public static readonly DateTimeOffset Time = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    private static readonly Dictionary<Type, object> Values = new()
    {
        [typeof(string)] = "text",
        [typeof(byte[])] = "text"u8.ToArray(),
        [typeof(Uri)] = new Uri("https://example.org/"),
        [typeof(bool)] = true,
        [typeof(int)] = 1,
        [typeof(uint)] = 1U,
        [typeof(long)] = 1L,
        [typeof(ulong)] = 1UL,
        [typeof(double)] = 1.5,
        [typeof(DateTimeOffset)] = Time,
        [typeof(TimeSpan)] = TimeSpan.FromSeconds(90),
    };

    private Sample(string title) => Title = title;

    /// <summary>No field is null, and each list has one entry.</summary>
    public static Sample Full { get; } = new("With every field");

    /// <summary>Shows whether a null is written or left out. Lists of texts and of silent proxies are empty.</summary>
    public static Sample Bare { get; } = new("Without what is optional");

    public static IReadOnlyList<Sample> Both { get; } = [Full, Bare];

    public string Title { get; }

    public T Of<T>() => (T)Of(typeof(T));

    public object Of(Type type) => Make(type, "Value");

    private object Make(Type type, string field)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;

        // The bare answer of a change is one that has succeeded.
        if (this == Bare && field == "IsUnknown")
        {
            return false;
        }

        if (Values.TryGetValue(type, out var value))
        {
            return value;
        }

        if (type.IsEnum)
        {
            return Enum.GetValues(type).GetValue(0)!;
        }

        // A proxy puts the user's route into its answer as finished JSON.
        if (type == typeof(JsonElement) && field == "Route")
        {
            return JsonSerializer.SerializeToElement(Of<RouteReport>(), OperationJson.Routes);
        }

        if (type.IsGenericType && type.IsAssignableTo(typeof(IEnumerable)))
        {
            return MakeCollection(type.GenericTypeArguments, field);
        }

        if (type.IsAbstract || type.IsArray || !type.Namespace!.StartsWith("MailProxy", StringComparison.Ordinal))
        {
            throw new NotSupportedException($"The field {field} has the type {type}. Give Sample a value for it.");
        }

        return MakeObject(type);
    }

    private object MakeCollection(Type[] types, string field)
    {
        if (types is [var key, var value])
        {
            var dictionary = (IDictionary)Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(types))!;
            dictionary.Add(Make(key, field), Make(value, field));
            return dictionary;
        }

        var list = (IList)Activator.CreateInstance(typeof(List<>).MakeGenericType(types))!;
        var isOptional = types[0] == typeof(string) || types[0] == typeof(UnansweredProxy);
        if (this == Full || !isOptional)
        {
            list.Add(Make(types[0], field));
        }

        return list;
    }

    private object MakeObject(Type type)
    {
        var parameters = type.GetConstructors().Select(one => one.GetParameters()).MaxBy(one => one.Length) ?? [];
        var arguments = parameters.Select(parameter => Make(parameter.ParameterType, parameter.Name!)).ToArray();
        var made = Activator.CreateInstance(type, arguments)!;
        var nullability = new NullabilityInfoContext();
        foreach (var property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance))
        {
            if (property.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always })
            {
                continue;
            }

            if (property.CanWrite)
            {
                // The Value of an Answer<T> only looks optional, because T has no constraint.
                var isOptional = nullability.Create(property).ReadState == NullabilityState.Nullable
                    && !property.DeclaringType!.IsGenericType;
                property.SetValue(made, this == Bare && isOptional ? null : Make(property.PropertyType, property.Name));
            }
            else if (property.GetValue(made) is IList { Count: 0, IsFixedSize: false } list)
            {
                list.Add(Make(property.PropertyType.GenericTypeArguments[0], property.Name));
            }
        }

        return made;
    }
}
