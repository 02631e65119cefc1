# For standalone mode, in place of cert-manager's certificate. Its key is public: use it only to try this example.
apiVersion: v1
kind: Secret
metadata: {name: shop-tls, namespace: example-shop}
type: kubernetes.io/tls
stringData:
  tls.crt: |
    -----BEGIN CERTIFICATE-----
    MIIBpzCCAU2gAwIBAgIUTTlsVaOOQR+1zEoYFMi1+eWfWZAwCgYIKoZIzj0EAwIw
    GzEZMBcGA1UEAwwQc2hvcC5leGFtcGxlLmNvbTAgFw0yNjEyMzAwODQ1NTZaGA8y
    MTI2MTIwNjA4NDU1NlowGzEZMBcGA1UEAwwQc2hvcC5leGFtcGxlLmNvbTBZMBMG
    ByqGSM49AgEGCCqGSM49AwEHA0IABB88qvrg/CAezmpHMj7aBQULYIMzM6K4f6M1
    NZFKSYD/W3irGjvyVkIouEapUm4AcIo8RbSynCx82UlTYEqmpNKjbTBrMB0GA1Ud
    DgQWBBRSnJhrBZ+YFqTwAf7qf0ESLi0HBjAfBgNVHSMEGDAWgBRSnJhrBZ+YFqTw
    Af7qf0ESLi0HBjAbBgNVHREEFDASghBzaG9wLmV4YW1wbGUuY29tMAwGA1UdEwEB
    /wQCMAAwCgYIKoZIzj0EAwIDSAAwRQIga+EB+WVHLAdLl5QzSNOPy9c/2G1ReZJI
    OP4LdApjR4wCIQCxWWj9HP0Xgc/3HrzaZ2vxiETc4k14ll4+vFkBfCovAQ==
    -----END CERTIFICATE-----
  tls.key: |
    -----BEGIN PRIVATE KEY-----
    MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgD1iHRJTrUBLea68L
    5tyRVFKJtlKjPhJD32Iwg+3+GAqhRANCAAQfPKr64PwgHs5qRzI+2gUFC2CDMzOi
    uH+jNTWRSkmA/1t4qxo78lZCKLhGqVJuAHCKPEW0spwsfNlJU2BKpqTS
    -----END PRIVATE KEY-----
