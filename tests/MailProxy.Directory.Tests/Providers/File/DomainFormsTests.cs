using MailProxy.Directory.Providers.File;
using Xunit;

namespace MailProxy.Directory.Tests.Providers.File;

public sealed class DomainFormsTests
{
    [Theory]
    [InlineData("xn--mnchen-3ya.example", "münchen.example")]
    [InlineData("xn--k-a.example", "xn--k-a.example")]
    public void The_unicode_form_has_no_control_characters(string domain, string letters) => Assert.Equal(letters, DomainForms.ToLetters(domain));
}
