"""An mdBook preprocessor for the links that leave docs/.

They work on GitHub, but the book is read without a checkout. A link becomes the path of its target
in the repository, and a picture is embedded in the page.
"""

import base64
import json
import mimetypes
import re
import sys
from pathlib import Path
from typing import Any

# Code is matched first, so that brackets in it are not taken for a link.
CODE_OR_LINK = re.compile(
    r"^```.*?^```|`[^`\n]*`|(?P<picture>!?)\[(?P<text>[^\[\]]*)\]\((?P<target>\.\./[^)#]*)[^)]*\)",
    re.DOTALL | re.MULTILINE,
)


def rewrite(content: str, page: Path, root: Path) -> str:
    def replace(link: re.Match[str]) -> str:
        if link["target"] is None:
            return link[0]
        target = (page.parent / link["target"]).resolve()
        if target.is_relative_to(root / "docs"):
            return link[0]

        if link["picture"]:
            media_type, _ = mimetypes.guess_type(target)
            data = base64.b64encode(target.read_bytes()).decode()
            return f"![{link['text']}](data:{media_type};base64,{data})"

        path = target.relative_to(root).as_posix()
        # A text that is the file's name, perhaps with arguments, need not be repeated.
        name, space, arguments = link["text"].strip("`/").partition(" ")
        if f"/{path}".endswith(f"/{name}") and (not arguments or link["text"].endswith("`")):
            return f"`{path}{space}{arguments}`"
        return f"{link['text']} (`{path}`)"

    return CODE_OR_LINK.sub(replace, content)


def rewrite_chapters(items: list[Any], root: Path) -> None:
    for item in items:
        # The other items are separators and the titles of parts.
        if not isinstance(item, dict) or "Chapter" not in item:
            continue
        chapter = item["Chapter"]
        if chapter["source_path"]:
            page = root / "docs" / chapter["source_path"]
            chapter["content"] = rewrite(chapter["content"], page, root)
        rewrite_chapters(chapter["sub_items"], root)


def main() -> None:
    # mdBook first asks whether a renderer is supported. Status 0 says that it is.
    if sys.argv[1:2] == ["supports"]:
        return
    context, book = json.load(sys.stdin.buffer)
    # The book's root is tools/book.
    repository = Path(context["root"]).resolve().parents[1]
    rewrite_chapters(book["items"], repository)
    json.dump(book, sys.stdout)


if __name__ == "__main__":
    main()
