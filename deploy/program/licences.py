"""Lists the packages of a built program with their licences: sbom.cdx.json (CycloneDX 1.6) for programs, and THIRD-PARTY.txt for people.

    licences.py PROGRAM-FOLDER PROJECT.ASSETS.JSON OUTPUT-FOLDER

The list comes from the program's own deps.json, so it includes the .NET runtime. Fails if a package has a licence that is not in ALLOWED.
"""
import dataclasses
import json
import pathlib
import re
import subprocess
import sys
import urllib.parse
import xml.etree.ElementTree

# Packages with these licences allow MailProxy to be distributed under the MIT licence.
ALLOWED = {"MIT", "Apache-2.0", "BSD-2-Clause", "BSD-3-Clause", "ISC", "PostgreSQL", "Zlib", "bzip2-1.0.6", "blessing"}

# The licences of packages whose metadata points to a licence file or web page, instead of naming the licence.
UNNAMED = {"BitFaster.Caching": "MIT", "K4os.Compression.LZ4": "MIT"}

# The C and C++ libraries that a NuGet package contains, with their licences.
INSIDE = {
    "RocksDB": {
        "rocksdb": "Apache-2.0", "snappy": "BSD-3-Clause", "lz4": "BSD-2-Clause", "zstd": "BSD-3-Clause", "zlib": "Zlib", "bzip2": "bzip2-1.0.6",
    },
    "SQLitePCLRaw.lib.e_sqlite3": {"sqlite": "blessing"},
}


@dataclasses.dataclass
class Package:
    name: str
    version: str
    licence: str
    holder: str
    notices: list[str]

    @property
    def url(self) -> str:
        return f"pkg:nuget/{self.name}@{urllib.parse.quote(self.version)}"


def read(name: str, version: str, caches: list[pathlib.Path]) -> Package:
    folder = next(place for cache in caches if (place := cache / name.lower() / version.lower()).is_dir())
    metadata = xml.etree.ElementTree.parse(folder / f"{name.lower()}.nuspec").find("{*}metadata")
    named = metadata.find("{*}license[@type='expression']")
    licence = UNNAMED.get(name, "") if named is None else named.text
    if not any(set(choice.split(" AND ")) <= ALLOWED for choice in licence.split(" OR ")):
        raise SystemExit(f"{name} {version} has the licence '{licence}'. Read it, and if it allows the MIT licence for MailProxy, add it to licences.py.")
    files = sorted(file for file in folder.iterdir() if file.is_file() and re.match(r"licen[cs]e|notice|third-?party", file.name, re.IGNORECASE))
    holder = metadata.findtext("{*}copyright") or f"Copyright {metadata.findtext('{*}authors')}"
    return Package(name, version, licence, holder, [file.read_text("utf-8-sig", "replace").strip() for file in files])


def component(package: Package) -> dict:
    inside = [{"type": "library", "name": name, "licenses": [{"expression": licence}]} for name, licence in INSIDE.get(package.name, {}).items()]
    return {
        "type": "library", "bom-ref": package.url, "name": package.name, "version": package.version, "purl": package.url,
        "licenses": [{"expression": package.licence}], "copyright": package.holder,
    } | ({"components": inside} if inside else {})


def notices(packages: list[Package]) -> str:
    lines = ["MailProxy contains these packages. The text of each licence is at https://spdx.org/licenses/ under its name.", ""]
    for package in packages:
        lines += [f"{package.name} {package.version}: {package.licence}", f"    {package.holder}"]
        lines += [f"    contains {name}: {licence}" for name, licence in INSIDE.get(package.name, {}).items()]
    for text in dict.fromkeys(text for package in packages for text in package.notices):
        lines += ["", "=" * 78, "From " + ", ".join(package.name for package in packages if text in package.notices), "", text]
    return "\n".join(lines) + "\n"


def main(program: pathlib.Path, assets: pathlib.Path, output: pathlib.Path):
    caches = [pathlib.Path(folder) for folder in json.loads(assets.read_text())["packageFolders"]]
    libraries = json.loads((program / "mailproxy.deps.json").read_text())["libraries"]
    packages = [read(*key.removeprefix("runtimepack.").split("/"), caches) for key, library in sorted(libraries.items()) if library["type"] != "project"]
    version = subprocess.run([program / "mailproxy", "--version"], check=True, capture_output=True, text=True).stdout.strip()
    bill = {
        "bomFormat": "CycloneDX", "specVersion": "1.6", "version": 1,
        "metadata": {"component": {"type": "application", "bom-ref": "mailproxy", "name": "mailproxy", "version": version, "licenses": [{"expression": "MIT"}]}},
        "components": [component(package) for package in packages],
        "dependencies": [{"ref": "mailproxy", "dependsOn": [package.url for package in packages]}],
    }
    (output / "sbom.cdx.json").write_text(json.dumps(bill, indent=2) + "\n")
    (output / "THIRD-PARTY.txt").write_text(notices(packages), "utf-8")


if __name__ == "__main__":
    main(*map(pathlib.Path, sys.argv[1:]))
