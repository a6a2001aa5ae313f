"""Sends one record for each line of standard input: protocol, address, mechanism, user, password."""
import sys
from confluent_kafka import Producer


def delivered(error, _):
    if error is None:
        print(protocol, mechanism, flush=True)


for line in sys.stdin:
    protocol, address, mechanism, user, password = line.split()
    producer = Producer({
        "bootstrap.servers": address,
        "security.protocol": protocol,
        "ssl.ca.location": sys.argv[1],
        "sasl.mechanism": mechanism,
        "sasl.username": user,
        "sasl.password": password,
        "sasl.kerberos.kinit.cmd": "true",  # KRB5_CLIENT_KTNAME supplies the keytab.
    })
    producer.produce("logins", b"confluent-kafka", callback=delivered)
    producer.flush(10)
