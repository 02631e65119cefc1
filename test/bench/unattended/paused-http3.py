"""Asks for a path on many HTTP/3 streams, and never opens their windows. Arguments: port, path, authorization, connections, streams."""
import asyncio
import logging
import ssl
import sys

from aioquic.asyncio import QuicConnectionProtocol
from aioquic.h3.connection import H3_ALPN, H3Connection
from aioquic.quic.configuration import QuicConfiguration
from aioquic.quic.connection import QuicConnection


class Paused(QuicConnection):
    def _write_stream_limits(self, builder, space, stream):
        pass


class Client(QuicConnectionProtocol):
    def quic_event_received(self, event):
        pass


async def main(port, path, authorization, connections, streams):
    logging.disable()
    headers = {":method": "GET", ":scheme": "https", ":authority": "localhost", ":path": path, "authorization": authorization}
    kept = []
    for index in range(int(connections)):
        quic = Paused(
            configuration=QuicConfiguration(
                alpn_protocols=H3_ALPN, server_name="localhost", verify_mode=ssl.CERT_NONE, max_stream_data=1024
            )
        )
        _, client = await asyncio.get_running_loop().create_datagram_endpoint(
            lambda: Client(quic), local_addr=(f"127.0.1.{1 + index % 250}", 0)
        )
        client.connect(("127.0.0.1", int(port)))
        await client.wait_connected()
        http = H3Connection(quic)
        for _ in range(int(streams)):
            fields = [(name.encode(), value.encode()) for name, value in headers.items()]
            http.send_headers(quic.get_next_available_stream_id(), fields, end_stream=True)
        client.transmit()
        kept.append(client)
    print("asked", flush=True)
    await asyncio.to_thread(sys.stdin.read)


asyncio.run(main(*sys.argv[1:]))
