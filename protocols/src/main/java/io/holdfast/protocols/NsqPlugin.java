package io.holdfast.protocols;

import io.holdfast.node.ProtocolHost;
import io.holdfast.node.ProtocolPlugin;
import io.holdfast.node.config.Setting;
import io.holdfast.protocols.nsq.NsqActivity;
import io.holdfast.protocols.nsq.NsqGateway;
import io.holdfast.protocols.nsq.NsqHttpGateway;
import java.util.List;

/** Adds the TCP and HTTP protocols of NSQ to a node. */
public final class NsqPlugin implements ProtocolPlugin {
    @Override
    public List<Setting> ports() {
        return List.of(Setting.LISTEN_NSQ_PORT, Setting.LISTEN_NSQ_HTTP_PORT);
    }

    @Override
    public void start(ProtocolHost host) {
        NsqActivity activity = new NsqActivity();
        host.addGateway(
                Setting.LISTEN_NSQ_PORT, () -> new NsqGateway(host.core().gateway(), host.broker(), activity));
        host.addGateway(
                Setting.LISTEN_NSQ_HTTP_PORT,
                () -> new NsqHttpGateway(host.core().gateway(), activity));
    }
}
