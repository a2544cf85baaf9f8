"""Runs a scenario of InfluxClientsTest, and prints what the library returns.

Usage: influx_driver.py PORT API_KEY read|frames|write|database
"""
import sys

import pandas
from influxdb import DataFrameClient, InfluxDBClient
from influxdb.exceptions import InfluxDBClientError

TEMPERATURES = "SELECT temp FROM plant"


def rows(result):
    points = (point.values() for point in result.get_points())
    return [(time, float(value)) for time, value in points]


def read(connection):
    client = InfluxDBClient(**connection)
    print("ping has a version:", bool(client.ping()))
    print("databases:", client.get_list_database())
    policies = client.get_list_retention_policies()
    print("policies:", [policy["name"] for policy in policies])
    print("measurements:", client.get_list_measurements())
    print("points:", rows(client.query(TEMPERATURES)))
    print("post:", rows(client.query(TEMPERATURES, epoch="s", method="POST")))

    chunks = client.query(TEMPERATURES, epoch="s", chunked=True, chunk_size=2)
    print("chunked:", [row for chunk in chunks for row in rows(chunk)])

    query = TEMPERATURES + " WHERE site = $site AND temp > $low AND time > $t"
    for label, site in ("bound:", "lyon"), ("bound quotes:", "' OR site != '"):
        values = {"site": site, "low": 20.5, "t": "2023-01-01T00:00:00Z"}
        print(label, rows(client.query(query, bind_params=values, epoch="s")))

    results = client.query(
        "SELECT count(temp) FROM plant; SELECT max(temp) FROM plant", epoch="s"
    )
    print("statements:", [rows(result) for result in results])
    try:
        client.query("SELECT FROM")
    except InfluxDBClientError as error:
        print("syntax error:", error.code)


def frames(connection):
    client = DataFrameClient(**connection)
    frame = client.query("SELECT * FROM plant")["plant"]
    print(frame.index.dtype, frame["temp"].dtype)
    print(frame.to_csv(), end="")

    groups = client.query(
        "SELECT mean(temp) FROM plant WHERE time >= '2024-01-01'"
        " AND time < '2024-01-01 00:03:00' GROUP BY time(1m), site",
        dropna=False,
    )
    for key in sorted(groups):
        print(key, groups[key]["mean"].tolist())


def write(connection):
    client = InfluxDBClient(**connection)
    point = {"measurement": "plant", "fields": {"temp": 30.5}}
    for method, arguments in (
        (client.write_points, {"points": [point]}),
        (client.delete_series, {"measurement": "plant"}),
        (client.drop_measurement, {"measurement": "plant"}),
    ):
        try:
            method(**arguments)
            print(f"{method.__name__}: accepted")
        except InfluxDBClientError:
            print(f"{method.__name__}: refused")


def database(connection):
    connection = {**connection, "database": "home"}
    client = InfluxDBClient(**connection, gzip=True)
    client.create_database("home")
    # Home Assistant tests its connection with an empty batch.
    print("empty batch:", client.write_points([]))
    point = {"measurement": "°C", "time": "2024-01-01T00:00:00Z"}
    for fields in {"value": 21.5, "on": True}, {"friendly_name_str": "Hall"}:
        client.write_points([{**point, "fields": fields}], time_precision="s")
    for row in client.query('SELECT * FROM "°C"').get_points():
        print(sorted(row.items()))
    try:
        client.write_points([{**point, "fields": {"value": "unavailable"}}])
    except InfluxDBClientError as error:
        print("conflict:", error.code)

    times = pandas.date_range("2024-01-01", periods=6000, freq="s", tz="UTC")
    frame = pandas.DataFrame({"watts": range(6000)}, index=times)
    DataFrameClient(**connection).write_points(frame, "meter", batch_size=5000)
    result = client.query("SELECT count(watts) FROM meter")
    print("frame:", next(result.get_points())["count"])


if __name__ == "__main__":
    port, api_key, scenario = sys.argv[1:]
    scenarios = (read, frames, write, database)
    {run.__name__: run for run in scenarios}[scenario]({
        "host": "127.0.0.1",
        "port": int(port),
        "username": "anything",
        "password": api_key,
        "database": "relais",
    })
