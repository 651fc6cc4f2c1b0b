"""MkDocs hooks that add the plugins' pages and the Markdown files outside docs/ to the site."""

from __future__ import annotations

import posixpath
import re
import subprocess
import sys
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files
from mkdocs.structure.pages import Page

CHECKOUT = Path(__file__).resolve().parents[2]
OUTSIDE = "repository/"
CODE_OR_LINK = re.compile(r"^ *```.*?^ *```|`[^`\n]*`|(!?)\[([^\]]*)\]\(([^)\s#:]+)(#[^)\s]*)?\)", re.M | re.S)


def site_path(name: str) -> str:
    return name.removeprefix("docs/") if name.startswith("docs/") else OUTSIDE + name


def checkout_path(uri: str) -> str:
    return uri.removeprefix(OUTSIDE) if uri.startswith(OUTSIDE) else f"docs/{uri}"


def github_anchor(heading: str, separator: str) -> str:
    return re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", separator)


def on_config(config: MkDocsConfig) -> None:
    config.mdx_configs.setdefault("toc", {})["slugify"] = github_anchor


def add_plugin_pages(files: Files, config: MkDocsConfig) -> None:
    sys.path.insert(0, str(CHECKOUT))  # MkDocs loads this file outside its package
    from tests.tools.docs import plugin_pages

    pages, links = plugin_pages()
    for path, text in pages.items():
        files.append(File.generated(config, f"reference/{path}", content=text))
    files.src_uris["reference/README.md"].content_string += links


def on_files(files: Files, config: MkDocsConfig) -> None:
    add_plugin_pages(files, config)
    command = ["git", "ls-files", "--cached", "--others", "--exclude-standard", "--", "*.md", ":!docs"]
    for name in subprocess.run(command, cwd=CHECKOUT, check=True, capture_output=True, text=True).stdout.splitlines():
        if (CHECKOUT / name).is_file():
            files.append(File.generated(config, site_path(name), abs_src_path=str(CHECKOUT / name)))


def on_page_markdown(markdown: str, page: Page, files: Files, **_others: object) -> str:
    """Points links at the site's copies. A link to source code becomes text; a broken link stays, so MkDocs reports it."""

    def rewrite(link: re.Match[str]) -> str:
        image, text, path, anchor = link.groups("")
        if not path:
            return link[0]
        name = posixpath.normpath(posixpath.join(posixpath.dirname(checkout_path(page.file.src_uri)), path))
        for target in (site_path(name), site_path(f"{name}/README.md")):
            if files.get_file_from_path(target):
                return f"{image}[{text}]({posixpath.relpath(target, posixpath.dirname(page.file.src_uri))}{anchor})"
        if not (CHECKOUT / name).exists():
            return link[0]
        return text if name in text else f"{text} (`{name}`)"

    return CODE_OR_LINK.sub(rewrite, markdown)
