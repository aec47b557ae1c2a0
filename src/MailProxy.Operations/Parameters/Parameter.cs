using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace MailProxy.Operations.Parameters;

/// <summary>A parameter of a request. Reads its value from the texts of a command line or a URL.</summary>
internal sealed class Parameter
{
    private static readonly ConcurrentDictionary<Type, IReadOnlyList<Parameter>> ByRequest = new();

    private readonly PropertyInfo _property;

    private Parameter(PropertyInfo property, ParameterAttribute rules, object blank)
    {
        (_property, Rules, Default) = (property, rules, property.GetValue(blank));
        Name = JsonNamingPolicy.KebabCaseLower.ConvertName(property.Name);
        Type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
    }

    public string Name { get; }

    /// <summary>A string, an int, a bool, an enumeration, or a list of strings.</summary>
    public Type Type { get; }

    public ParameterAttribute Rules { get; }

    public object? Default { get; }

    public bool IsRequired => _property.IsDefined(typeof(RequiredMemberAttribute));

    public bool IsList => Type == typeof(IReadOnlyList<string>);

    /// <summary>The name on the command line: <c>USER</c> or <c>--limit</c>.</summary>
    public string Word => Rules is ArgumentAttribute argument ? argument.Placeholder : $"--{Name}";

    /// <summary>The only texts that are allowed; empty if any is.</summary>
    public IReadOnlyList<string> Values => Type.IsEnum ? Enum.GetNames(Type) : Rules.Values;

    /// <summary>Returns the parameters in the order of their declarations. Those of a base type come last.</summary>
    public static IReadOnlyList<Parameter> Of(Type request) => ByRequest.GetOrAdd(request, type =>
    {
        var blank = Activator.CreateInstance(type)!;
        return
        [
            .. from property in type.GetProperties()
               let rules = property.GetCustomAttribute<ParameterAttribute>()
               where rules is not null
               orderby property.DeclaringType != type, property.MetadataToken
               select new Parameter(property, rules, blank),
        ];
    });

    /// <summary>Sets the value in a request. Returns a sentence instead, if the value is wrong.</summary>
    /// <param name="texts">Empty for a flag that stands alone.</param>
    public string? Set(Request request, IReadOnlyList<string> texts)
    {
        var text = texts.Count == 0 ? "" : texts[^1];
        var value = IsList ? Split(texts)
            : Type == typeof(bool) ? Flag(text)
            : Type == typeof(int) ? Number(text)
            : Type.IsEnum ? Values.Contains(text, StringComparer.OrdinalIgnoreCase) ? Enum.Parse(Type, text, ignoreCase: true) : null
            : Values.Count == 0 || Values.Contains(text) ? text : null;
        if (value is null)
        {
            return Type == typeof(int) ? string.Create(CultureInfo.InvariantCulture, $"{Word} takes a number from {Rules.Min} to {Rules.Max}.")
                : $"{Word}: '{text}' is not one of {string.Join(", ", Type == typeof(bool) ? ["true", "false"] : Values)}.";
        }

        _property.SetValue(request, value);
        return null;
    }

    public object? ValueIn(Request request) => _property.GetValue(request);

    /// <summary>Returns the value as <see cref="Set"/> reads it; null if it is the default.</summary>
    public string? TextOf(Request request) => ValueIn(request) switch
    {
        null or IReadOnlyList<string> { Count: 0 } => null,
        var value when value.Equals(Default) => null,
        IReadOnlyList<string> list => string.Join(',', list),
        var value => Convert.ToString(value, CultureInfo.InvariantCulture),
    };

    /// <summary>Returns the value as it would be written on a command line; null if it is the default.</summary>
    public string? WordOf(Request request) =>
        TextOf(request) is not { } text ? null : Rules is ArgumentAttribute ? text : Type == typeof(bool) ? Word : $"{Word}={text}";

    private static string[] Split(IEnumerable<string> texts) =>
        [.. texts.SelectMany(text => text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)).Distinct(StringComparer.Ordinal)];

    private static bool? Flag(string text) => text.Length == 0 ? true : bool.TryParse(text, out var flag) ? flag : null;

    private int? Number(string text) =>
        int.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var number) && number >= Rules.Min && number <= Rules.Max ? number : null;
}
