"""What containers say of themselves, and what becomes of it."""

from __future__ import annotations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from sutazai_runtime.registrar.registrations import change, wanted

AGENT = {
    "Id": "0123456789abcdef",
    "Labels": {
        "sutazai.service": "ai-agent",
        "sutazai.port": "8080",
        "sutazai.tags": "urlprefix-/v1/tasks, urlprefix-/v1/agents",
        "sutazai.metrics-path": "/metrics",
        "sutazai.grpc.service": "ai-agent-grpc",
        "sutazai.grpc.port": "9090",
        "sutazai.grpc.check": "grpc",
        "com.docker.swarm.service.name": "ai-agent",
        "com.docker.swarm.task.name": "ai-agent.1.x",
    },
    "Ports": [
        {"PrivatePort": 8080, "PublicPort": 32768, "Type": "tcp", "IP": "0.0.0.0"},
        {"PrivatePort": 9090, "PublicPort": 32769, "Type": "tcp", "IP": "0.0.0.0"},
    ],
}


def of(**changes: object) -> tuple[dict, list]:
    return wanted([{**AGENT, **changes}], "10.0.0.1", "node-1")


def labels(**changes: str) -> dict[str, str]:
    return {"sutazai.service": "ai-agent", "sutazai.port": "8080", **{f"sutazai.{k}": v for k, v in changes.items()}}


def test_a_container_is_registered_with_the_hosts_address_and_port():
    made, wrong = of()
    assert not wrong
    agent = made["ai-agent-0123456789ab"]
    assert (agent["Name"], agent["Address"], agent["Port"]) == ("ai-agent", "10.0.0.1", 32768)
    assert agent["Tags"] == ["urlprefix-/v1/tasks", "urlprefix-/v1/agents"]
    assert agent["Check"]["HTTP"] == "http://10.0.0.1:32768/health"
    assert (agent["Meta"]["registrar"], agent["Meta"]["task"]) == ("node-1", "ai-agent.1.x")
    assert agent["Meta"]["metrics_port"] == "32768"
    by_grpc = made["ai-agent-grpc-0123456789ab"]
    assert by_grpc["Check"]["GRPC"] == "10.0.0.1:32769"
    assert "metrics_port" not in by_grpc["Meta"]  # they are those of the same agent


def test_an_address_of_six_is_bracketed():
    made, _wrong = wanted([AGENT], "fd00::1", "node-1")
    assert made["ai-agent-0123456789ab"]["Check"]["HTTP"] == "http://[fd00::1]:32768/health"
    assert made["ai-agent-0123456789ab"]["Address"] == "fd00::1"


@pytest.mark.parametrize(
    ("changes", "reason"),
    [
        ({"Labels": labels(), "Ports": []}, "the label sutazai.port of ai-agent is 8080, which is not a published TCP port"),
        ({"Labels": {"sutazai.service": "ai-agent"}}, "sutazai.port of ai-agent is (none)"),
        ({"Labels": {"sutazai.port": "8080"}}, "sutazai.service is missing"),
        ({"Labels": labels(check="udp")}, "sutazai.check of ai-agent is 'udp'. Use one of http, grpc, tcp"),
        ({"Labels": labels(**{"check-path": "health"})}, "must start with a slash"),
        ({"Labels": labels(), "Ports": [{"PrivatePort": 8080, "Type": "tcp"}]}, "not a published TCP port"),
    ],
)  # fmt: skip
def test_what_cannot_be_registered_says_why(changes, reason):
    made, wrong = of(**changes)
    assert not made
    assert [reason in str(each) for each in wrong] == [True]
    assert str(wrong[0]).startswith("container 0123456789ab: ")


def test_other_containers_and_other_labels_are_nobodys():
    assert of(Labels={"com.example.port": "1", "sutazai.purpose": "database"}) == ({}, [])


def test_what_is_known_is_left_and_what_has_changed_is_registered_anew():
    made, _wrong = of()
    known = {key: {"Meta": entry["Meta"]} for key, entry in made.items()}
    assert change(made, known, "node-1") == change({}, {}, "node-1")
    moved, _wrong = wanted([AGENT], "10.0.0.2", "node-1")
    assert {entry["ID"] for entry in change(moved, known, "node-1").register} == set(made)


def test_what_was_registered_by_another_token_is_registered_anew():
    known = {key: {"Meta": entry["Meta"]} for key, entry in wanted([AGENT], "10.0.0.1", "node-1", "former")[0].items()}
    made, _wrong = wanted([AGENT], "10.0.0.1", "node-1", "new")
    assert {entry["ID"] for entry in change(made, known, "node-1").register} == set(made)
    assert "new" not in {value for entry in made.values() for value in entry["Meta"].values()}


def test_what_others_have_registered_is_left_alone():
    known = {"consul": {"Meta": None}, "agent-x": {"Meta": {"registrar": "node-2"}}, "redis": {"Meta": {}}}
    assert change({}, known, "node-1").deregister == ()
    assert change({}, {**known, "agent-y": {"Meta": {"registrar": "node-1"}}}, "node-1").deregister == ("agent-y",)


ids = st.text("0123456789abcdef", min_size=12, max_size=12)
containers = st.dictionaries(ids, st.tuples(st.integers(1, 65535), st.sampled_from(["agent", "model"])), max_size=6)


def described(some: dict) -> list[dict]:
    return [
        {
            "Id": key,
            "Labels": {"sutazai.service": name, "sutazai.port": "1"},
            "Ports": [{"PrivatePort": 1, "PublicPort": port, "Type": "tcp"}],
        }
        for key, (port, name) in some.items()
    ]


@given(containers, containers)
@settings(max_examples=60)
def test_one_change_brings_consul_in_step_and_the_next_does_nothing(before, after):
    known = {key: {"Meta": entry["Meta"]} for key, entry in wanted(described(before), "10.0.0.1", "n")[0].items()}
    want, _wrong = wanted(described(after), "10.0.0.1", "n")
    made = change(want, known, "n")
    for key in made.deregister:
        del known[key]
    known |= {entry["ID"]: {"Meta": entry["Meta"]} for entry in made.register}
    assert known.keys() == want.keys()
    assert change(want, known, "n") == change({}, {}, "n")


def test_a_tcp_check_has_its_own_interval():
    made, _ = of(Labels=labels(check="tcp", **{"check-interval": "5s"}))
    check = made["ai-agent-0123456789ab"]["Check"]
    assert (check["TCP"], check["Interval"], "HTTP" in check) == ("10.0.0.1:32768", "5s", False)
    made, wrong = of(Labels=labels(**{"check-interval": "0s"}))
    assert not made and "check-interval" in str(wrong[0])


SHOP = labels(application="shop", service="app-shop-api", tags="urlprefix-/apps/shop/api/ strip=/apps/shop/api")


def test_only_an_applications_instance_survives_two_failed_checks():
    for container, failures in ((SHOP, 3), (labels(), None)):
        (made,) = of(Labels=container)[0].values()
        assert [made["Check"].get(f"FailuresBefore{state}") for state in ("Warning", "Critical")] == [failures] * 2


def test_empty_labels_count_as_missing():
    made, wrong = of(Labels={**SHOP, "sutazai.grpc.service": "", "sutazai.check-path": ""})
    assert ([each["Check"]["HTTP"] for each in made.values()], wrong) == (["http://10.0.0.1:32768/health"], [])


@pytest.mark.parametrize(
    ("service", "tags"),
    [
        ("ai-agent", "urlprefix-/v1/"),
        ("app-blog-api", "urlprefix-/apps/blog/api/ strip=/apps/blog/api"),
        ("app-shop-api", "urlprefix-/v1/"),
        ("app-shop-api", f"{SHOP['sutazai.tags']},urlprefix-/v1/"),
    ],
)
def test_an_applications_image_cannot_register_another_name_or_route(service, tags):
    inherited = {"sutazai.image.service": service, "sutazai.image.port": "9090", "sutazai.image.tags": tags}
    made, wrong = of(Labels={**SHOP, **inherited})
    assert [(each["Name"], each["Port"]) for each in made.values()] == [("app-shop-api", 32768)]
    assert "do not belong to the application shop" in wrong[0].reason
