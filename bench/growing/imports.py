"""Imports of users into a users' file."""
from pathlib import Path

from directories import HASH

from .site import Site, user


def users(site: Site, size: int) -> None:
    site.configure_proxy({"Directory:Provider": "file", "Directory:File:Path": "users.json"})
    Path("users.csv").write_text("email,password\n" + "".join(f"{user(number)},{HASH}\n" for number in range(size)))
    Path("passwd").write_text("".join(f"{user(number)}:{HASH}\n" for number in range(size, 2 * size)))
    Path("popmap").write_text("".join(f"{user(number)}:old.example.org\n" for number in range(size)))
    count = f"{size:,}|{size}"
    site.time_command("import", "csv", "users.csv", shows=count, row="`import csv`")
    site.time_command("import", "passwd", "passwd", shows=count, row="`import passwd`, beside as many users")
    site.time_command("import", "popmap", "popmap", "--store", "old.example.org=store-1", shows=count, row="`import popmap`")
