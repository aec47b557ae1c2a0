"""The program under test. MAILPROXY_DLL names another build, and TESTED_PROGRAM the folder of a packed program."""
import os
from pathlib import Path

from .paths import ROOT


def built_in(checkout: Path) -> Path:
    return checkout.resolve() / "src/MailProxy/bin/Release/net10.0/mailproxy.dll"


PROGRAM = Path(os.environ.get("MAILPROXY_DLL") or built_in(ROOT)).resolve()


def tested_command() -> list[str]:
    packed = os.environ.get("TESTED_PROGRAM")
    return [f"{packed}/bin/mailproxy"] if packed else ["dotnet", str(PROGRAM)]
