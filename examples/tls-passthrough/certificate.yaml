# The backend's certificate for app.example.com. Its key is public: use it only to try this example.
apiVersion: v1
kind: Secret
metadata: {name: app-tls}
type: kubernetes.io/tls
stringData:
  tls.crt: |
    -----BEGIN CERTIFICATE-----
    MIIBRzCB7qADAgECAgkBYXBwLmV4YW0wCgYIKoZIzj0EAwIwGTEXMBUGA1UEAwwO
    Y2EuZXhhbXBsZS5jb20wHhcNMjAwMTAxMDAwMDAwWhcNNDkxMjMxMDAwMDAwWjAa
    MRgwFgYDVQQDDA9hcHAuZXhhbXBsZS5jb20wWTATBgcqhkjOPQIBBggqhkjOPQMB
    BwNCAAQTLJuWbtNmQoGGvoE02uvSqC5WiZF4d/zkTSdaOClHQ5t9CnPVDPnJdRLW
    uPxJOkrU43TcN37dlxVjucKL8uWDox4wHDAaBgNVHREEEzARgg9hcHAuZXhhbXBs
    ZS5jb20wCgYIKoZIzj0EAwIDSAAwRQIgMzKpIqUH/KVDirahzny3K1DIRw9y+CFR
    71G6t7yzzq0CIQDrwkEB2HCoHDxam6DDHX+vc6XGc4+3wKkEamW2GNm0eA==
    -----END CERTIFICATE-----
  tls.key: |
    -----BEGIN PRIVATE KEY-----
    MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg79oI18qA54ku5xmA
    QD+CZaq2OO0D96pMhI/26vHeBzuhRANCAAQTLJuWbtNmQoGGvoE02uvSqC5WiZF4
    d/zkTSdaOClHQ5t9CnPVDPnJdRLWuPxJOkrU43TcN37dlxVjucKL8uWD
    -----END PRIVATE KEY-----
