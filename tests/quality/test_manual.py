"""The manual's commands exist, and text that users read follows the wording rules of CONTRIBUTING.md."""

import re

import pytest

from tests.quality import wording
from tests.quality.project import CHECKOUT, assert_none, text_of, tracked
from tests.quality.shell_examples import PAGES, examples_of


def test_text_that_users_read_uses_the_usual_terms():
    assert_none(problem for name in tracked() for problem in wording.problems(name))


@pytest.mark.parametrize(
    "text",
    [
        "The file is made anew.",
        "Mend the cause",
        "while a host is\naway",
        "Who has no key is told 401",
        "Nobody has the keys",
    ],
)
def test_a_glossary_word_is_rejected(text):
    assert len(list(wording.glossary_problems(text))) == 1


@pytest.mark.parametrize("text", ["nobody", "Run as `nobody`", "See O(patience) and x_patience", "We recommend it"])
def test_names_and_longer_words_are_accepted(text):
    assert list(wording.glossary_problems(text)) == []


@pytest.mark.parametrize("name", ["Unpack it", "Wait for them", "Check its health", "Read what is there", "Ask Redis"])
def test_a_task_name_without_a_named_object_is_rejected(name):
    assert wording.task_name_problem(name)


@pytest.mark.parametrize("name", ["Extract the Consul archive", "Restart Redis if it is outdated"])
def test_a_task_name_with_a_named_object_is_accepted(name):
    assert wording.task_name_problem(name) is None


def test_names_are_found_in_nested_blocks_and_not_in_module_arguments(monkeypatch):
    play = "- name: Do it\n  tasks:\n    - block:\n        - name: Unpack it\n          user: {name: it}\n"
    monkeypatch.setattr(wording, "text_of", lambda _name: play)
    assert [problem.split(": ")[0] for problem in wording.problems("site.yml")] == ["site.yml:1", "site.yml:4"]


def test_every_marked_example_is_found() -> None:
    assert_none(page for page in PAGES if len(examples_of(page)) != text_of(page).count("<!-- test"))


def missing_playbooks(page: str) -> list[str]:
    text = text_of(page)
    installed = re.findall(r"ansible-playbook .*?\bsutazai\.platform\.([\w.]*\w)", text)
    paths = re.findall(r"\bplaybooks/[\w/]+\.yml", text) + [
        f"playbooks/{name.replace('.', '/')}.yml" for name in installed
    ]
    return [path for path in paths if not (CHECKOUT / path).is_file()]


def test_the_playbooks_that_pages_name_exist() -> None:
    assert_none(f"{page}: {path}" for page in PAGES for path in missing_playbooks(page))


def test_the_pages_that_messages_name_exist():
    sources = [
        name
        for name in tracked()
        if name.startswith(("roles/", "plugins/", "programs/", "playbooks/", "inventories/", "lab/"))
    ]
    named = {(name, page) for name in sources for page in re.findall(r"(?<![\w/])docs/[\w/-]+\.md", text_of(name))}
    assert_none(sorted((name, page) for name, page in named if not (CHECKOUT / page).is_file()))


def test_the_index_links_to_every_page():
    pages = {page.removeprefix("docs/") for page in PAGES} - {"README.md", "index.md"}
    assert_none(sorted(page for page in pages if f"]({page})" not in text_of("docs/index.md")))


def test_messages_name_playbooks_as_users_run_them() -> None:
    sources = [
        name for name in tracked() if re.match(r"plugins/|playbooks/|runtime/src/|roles/\w+/(tasks|meta)/", name)
    ]
    as_file = re.compile(r"^[^#\n]*\b[Rr]un\s+`?([\w/]+\.yml)", re.M)
    assert_none(f"{name}: {playbook}" for name in sources for playbook in as_file.findall(text_of(name)))
