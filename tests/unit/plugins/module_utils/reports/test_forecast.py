"""The first expiry and the first full disk of a platform."""

from __future__ import annotations

import json

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.reports import forecast as lib

DAY = 86400
SERIES = json.dumps([{"start": 0, "certificate": "first\n"}, {"start": 100 * DAY, "certificate": "second\n"}])


@pytest.mark.parametrize(
    ("certificate", "series", "day", "renews"),
    [
        ("first", SERIES, 100.5, True),
        ("second", SERIES, 102, True),
        ("first", SERIES, 102, False),
        ("another", SERIES, 50, False),
        ("first", "", 50, False),
    ],
)
def test_a_certificate_needs_an_operator_if_its_renewal_has_stopped(certificate, series, day, renews):
    assert lib.renews_itself(certificate, series, day * DAY) == renews


def test_an_acme_certificate_counts_only_if_its_renewal_is_late():
    metrics = "".join(
        f'sutazai_acme_{kind}_timestamp_seconds{{name="{name}"}} {day * DAY}\n'
        for name, days in {"late": (60, 90), "renewed": (120, 150), "unissued": (0, 0)}.items()
        for kind, day in zip(("renewal", "expiry"), days, strict=True)
    )
    assert lib.overdue_acme_certificates(metrics, 62 * DAY) == {"late": 90 * DAY}


@pytest.mark.parametrize(
    ("disks", "days", "summary"),
    [
        ({"a": {"/": 90.0}, "b": {"/": 80.0, "/var": 12.5}}, 12.5, "12 days: /var on b"),
        ({"a": {"/": 90.0}}, 90, "90 days: / on a; unknown for b"),
        ({"a": {}, "b": {"/": None}}, None, "unknown: the forecast needs 2 days of history"),
        ({"a": {}}, None, "unknown for b"),
        ({"a": {}, "b": {}}, None, "no file system is growing"),
    ],
)
def test_the_first_full_disk(disks, days, summary):
    row = lib.forecast({host: {"disks": found} for host, found in disks.items()}, ["a", "b"])["first_full_disk"]
    assert (row["days"], row["summary"]) == (days, summary)


def test_an_expired_certificate_comes_first():
    row = lib.forecast({"a": {"certificates": {"the CA": 900.0, "the host certificate": -0.5}}}, ["a"])["first_expiry"]
    assert row["summary"] == "expired: the host certificate on a"
