# Core for the Stellar-K8s operator, which starts its image without arguments. See docs/operator.md.
FROM docker.io/stellar/stellar-core:30.0.0-3642.0e49751aa.noble
COPY --from=docker.io/library/busybox:1.37-musl /bin/busybox /bin/
COPY --chmod=0555 entrypoint.sh get-history.sh /
ENTRYPOINT ["/entrypoint.sh"]
