r"""Keep dollar amounts from being typeset as math.

Authors write `\$5`. JupyterLab's Markdown renderer drops the backslash before MathJax sees the text, so two amounts in
one paragraph become a formula (jupyterlab/jupyterlab#8645). `\\$5` avoids that, but other renderers then show the
backslash. MathJax never pairs delimiters across elements, so a sign in its own `<span>` is safe everywhere.
"""

import re

ESCAPED = r"\$"
ISOLATED = rf"<span>{ESCAPED}</span>"
# Everything but the last alternative is matched only to be skipped.
TOKEN = re.compile(
    r"""
      (?P<fence>`+|~{3,}) .*? (?P=fence)    # code
    | \$\$ .*? \$\$                         # a displayed formula
    | \$ (?: \\. | [^\\$\n] )+ \$           # an inline formula
    | <span>\\\$</span>
    | \\.
    """,
    re.DOTALL | re.VERBOSE,
)


def isolate(markdown: str) -> str:
    return TOKEN.sub(lambda match: ISOLATED if match[0] == ESCAPED else match[0], markdown)


def restore(markdown: str) -> str:
    """Undo `isolate`, for a renderer that shows HTML as text."""
    return markdown.replace(ISOLATED, ESCAPED)
