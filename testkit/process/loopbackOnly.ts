/** As text, because loading TypeScript would cost each process 20 MB. */
const preload = `
  const net = process.getBuiltinModule("node:net");
  const { connect } = net;
  net.connect = (options, ...rest) => {
    if (!net.isIPv4(options.host) || options.host.startsWith("127.")) return connect(options, ...rest);
    return new net.Socket().destroy(Object.assign(new Error("not on this machine"), { code: "ENETUNREACH" }));
  };`;

/**
 * Node's flags for an agent beside a fake Core. An agent calls peers that its Core can't reach (askNodeId), and the
 * addresses of fake Cores may belong to real hosts on the developer's network.
 */
export const loopbackOnly = ["--import", `data:text/javascript,${encodeURIComponent(preload)}`];
