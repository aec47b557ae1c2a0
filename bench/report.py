"""Writes an HTML page with tables and plots, or a picture. The page needs no JavaScript and no other file."""
import html
import math
import pathlib

ROW = 20  # pixels for one bar
STYLE = """
:root { color-scheme: light dark; --bar: #2f6fb3; --faint: #8884 }
body { font: 15px/1.45 system-ui, sans-serif; max-width: 75em; margin: 2em auto; padding: 0 1em }
.plots { display: grid; gap: 1em 2em; grid-template-columns: repeat(auto-fill, minmax(min(22em, 100%), 1fr)) }
.table { overflow-x: auto } figure { margin: 0 } figcaption { font-weight: 600 }
svg { width: 100%; font-size: 12px } svg text { fill: currentColor } svg rect { fill: var(--bar) } svg line { stroke: var(--faint) }
table { border-collapse: collapse; margin: 1em 0 } th, td { padding: .2em .7em; border-bottom: 1px solid var(--faint); text-align: right }
th:first-child, td:first-child { text-align: left; white-space: nowrap }
"""


def number(value) -> str:
    """Formats a number: without decimals from 100 up, and otherwise with up to three significant digits. Returns a string unchanged."""
    if isinstance(value, str):
        return value
    return f"{value:,.0f}" if abs(value) >= 100 else f"{value:.3g}" if abs(value) >= 0.001 else "0"


def markdown(head, rows) -> str:
    return "\n".join("| " + " | ".join(map(number, row)) + " |" for row in [head, ["---"] * len(head), *rows])


class Report:
    def __init__(self, title: str):
        self.title, self.parts = html.escape(title), []

    def heading(self, text: str):
        self.parts.append(f"<h2>{html.escape(text)}</h2>")

    def text(self, text: str):
        self.parts.append(f"<p>{html.escape(text)}</p>")

    def table(self, head, rows):
        def line(cells, tag):
            return "<tr>" + "".join(f"<{tag}>{html.escape(number(cell))}</{tag}>" for cell in cells) + "</tr>"
        self.parts.append(f'<div class="table" tabindex="0"><table>{line(head, "th")}{"".join(line(row, "td") for row in rows)}</table></div>')

    def plots(self, plots: dict[str, dict[str, float]], logarithmic: bool = False):
        """Adds a bar chart for each title. On a logarithmic scale, lines mark the powers of ten."""
        self.parts.append('<div class="plots">' + "".join(bars(title, values, logarithmic) for title, values in plots.items()) + "</div>")

    def save(self, path: pathlib.Path):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(f'<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>{self.title}</title>'
                        f"<style>{STYLE}</style><main><h1>{self.title}</h1>{''.join(self.parts)}</main></html>\n")
        print(f"\nThe page with the plots: {path}")


def bars(title: str, values: dict[str, float], logarithmic: bool) -> str:
    label = html.escape(title + (" (logarithmic)" if logarithmic else ""))
    return f'<figure><figcaption>{label}</figcaption><svg role="img" aria-label="{label}" viewBox="0 0 380 {ROW * len(values)}">{_shapes(values, logarithmic)}</svg></figure>'


def picture(path: pathlib.Path, title: str, plots: dict[str, dict[str, float]], marked: str | None = None):
    """Writes an SVG file with a bar chart for each title, three in a row. If `marked` is given, the bars whose names do not begin with it are grey."""
    height = ROW * (2 + max(map(len, plots.values())))
    charts = [f'<g transform="translate({10 + index % 3 * 300},{62 + index // 3 * height})"><text y="-7" font-weight="600">{html.escape(name)}</text>'
              f'{_shapes(values, False, left=104, marked=marked)}</g>' for index, (name, values) in enumerate(plots.items())]
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f'<svg xmlns="http://www.w3.org/2000/svg" role="img" viewBox="0 0 910 {32 + height * math.ceil(len(plots) / 3)}" font-family="sans-serif" font-size="12">'
                    f'<title>{html.escape(title)}</title><style>g rect {{ fill: #2f6fb3 }} g .other {{ fill: #999 }} line {{ stroke: #999 }}</style>'
                    f'<rect width="100%" height="100%" fill="white"/><text x="10" y="24" font-size="16" font-weight="600">{html.escape(title)}</text>\n'
                    + "\n".join(charts) + "\n</svg>\n")
    print(f"\nThe picture: {path}")


def _shapes(values: dict[str, float], logarithmic: bool, left: int = 175, marked: str | None = None) -> str:
    width = 140
    scale = (lambda value: math.log10(1 + value)) if logarithmic else float
    most = max(map(scale, values.values())) or 1
    shapes = [f'<line x1="{(x := left + width * power / most):.1f}" x2="{x:.1f}" y2="{ROW * len(values)}"/>' for power in range(int(most) + 1 if logarithmic else 1)]
    for index, (name, value) in enumerate(values.items()):
        length, y, kind = max(0, width * scale(value) / most), index * ROW, "" if name.startswith(marked or "") else ' class="other"'
        shapes.append(f'<text x="{left - 6}" y="{y + 14}" text-anchor="end">{html.escape(name)}</text><rect{kind} x="{left}" y="{y + 3}" width="{length:.1f}" height="14"/>'
                      f'<text x="{left + length + 5:.1f}" y="{y + 14}">{number(value)}</text>')
    return "".join(shapes)
