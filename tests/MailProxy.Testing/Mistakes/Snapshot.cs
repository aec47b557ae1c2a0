namespace MailProxy.Testing.Mistakes;

/// <param name="Number">Joins the step that saves with the step that puts back.</param>
public sealed record Snapshot(int Number, Part Part, string Store)
{
    public override string ToString() => Part is Part.Disk or Part.Backup ? $"{Part} of {Store} #{Number}" : $"{Part} #{Number}";
}

public enum Part
{
    Consul,
    Directory,
    Disk,
    Backup,
}
