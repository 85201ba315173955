import { once } from 'node:events';
import * as net from 'node:net';
import * as tls from 'node:tls';
import { Client, connectivityState, credentials } from '@grpc/grpc-js';
import { unavailable } from './errors';
import { readCertificates } from './settings';

const CONNECT_TIMEOUT_MS = 3_000;

const CHANNEL_OPTIONS = {
  'grpc.primary_user_agent': 'holdfast-node',
  // A node permits one ping in 5 s.
  'grpc.keepalive_time_ms': 6_000,
  'grpc.keepalive_timeout_ms': 5_000,
  'grpc.max_receive_message_length': 80 << 20,
  'grpc-node.flow_control_window': 4 << 20,
  'grpc.use_local_subchannel_pool': 1,
  'grpc.service_config_disable_resolution': 1,
  'grpc.enable_retries': 0,
  'grpc.enable_channelz': 0,
  'grpc.enable_http_proxy': 0,
};

/** The channel to one node. A broken channel is replaced, with the current DNS records and certificates. */
export class Connection {
  readonly #host: string;
  readonly #port: number;
  #channel?: Client;
  #connecting?: Promise<Client>;

  constructor(private readonly address: string, private readonly certificates?: string) {
    const [, ipv6, host, port] = /^(?:\[([\da-f:.%]+)]|([^:/\s]+)):(\d+)$/i.exec(address) ?? [];
    this.#host = ipv6 ?? host;
    this.#port = Number(port);
    if (!(this.#port >= 1 && this.#port <= 65_535)) throw new TypeError(`'${address}' is not HOST:PORT, such as 127.0.0.1:7400`);
    if (certificates) readCertificates(certificates);
  }

  /** If this fails, no request has reached the node. */
  async open(): Promise<Client> {
    if (this.#channel?.getChannel().getConnectivityState(false) === connectivityState.READY) return this.#channel;
    return this.#connecting ??= this.#connect().catch((error: Error) => {
      this.close();
      throw unavailable(`cannot connect to ${this.address}: ${error.message || (error as NodeJS.ErrnoException).code}`);
    }).finally(() => (this.#connecting = undefined));
  }

  async #connect(): Promise<Client> {
    this.close();
    const secureContext = this.certificates ? readCertificates(this.certificates) : undefined;
    // grpc-js always sends a server name, which must not be an IP address. The certificate must still name the host.
    const servername = net.isIP(this.#host) ? 'holdfast.invalid' : this.#host;
    const checkServerIdentity = (_: string, certificate: tls.PeerCertificate) => tls.checkServerIdentity(this.#host, certificate);
    await this.#probe(secureContext && { secureContext, servername, checkServerIdentity, ALPNProtocols: ['h2'] });

    const security = secureContext ? credentials.createFromSecureContext(secureContext, { checkServerIdentity }) : credentials.createInsecure();
    const channel = new Client(`dns:${this.address}`, security, { ...CHANNEL_OPTIONS, 'grpc.ssl_target_name_override': servername });
    this.#channel = channel;
    if (await new Promise((resolve) => channel.waitForReady(Date.now() + CONNECT_TIMEOUT_MS, resolve))) {
      throw new Error(`no answer of gRPC; ${secureContext ? 'check the port and client.crt' : 'a secured cluster needs certificates'}`);
    }
    return channel;
  }

  /** grpc-js cannot cancel a handshake of TCP or TLS. One with a silent host would keep the process alive for minutes. */
  async #probe(secure?: tls.ConnectionOptions): Promise<void> {
    const socket = secure ? tls.connect(this.#port, this.#host, secure) : net.connect(this.#port, this.#host);
    socket.setTimeout(CONNECT_TIMEOUT_MS, () => socket.destroy(new Error('no answer')));
    await once(socket, secure ? 'secureConnect' : 'connect');
    socket.destroy();
  }

  close(): void {
    this.#channel?.close();
    this.#channel = undefined;
  }
}
