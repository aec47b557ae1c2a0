"""Where the checkout is, and what tests/install puts into it."""
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
RESULTS = ROOT / "TestResults"
DEBIAN_13 = RESULTS / "debian-13"
