# A self-signed certificate for localhost. Its key is public: use it only to try this example.
apiVersion: v1
kind: Secret
metadata: {name: web-tls}
type: kubernetes.io/tls
stringData:
  tls.crt: |
    -----BEGIN CERTIFICATE-----
    MIIBkjCCATigAwIBAgIUbtJiSK4YryudhIGsR0Yxa4+htY4wCgYIKoZIzj0EAwIw
    FDESMBAGA1UEAwwJbG9jYWxob3N0MCAXDTI2MTIyNjAyNTE1MVoYDzIxMjYxMjAy
    MDI1MTUxWjAUMRIwEAYDVQQDDAlsb2NhbGhvc3QwWTATBgcqhkjOPQIBBggqhkjO
    PQMBBwNCAARhQpLhQYQpNDNk4qQvgdb1gBOtazQWLo6JpICtrpsB/MGxwDs6nL+J
    UH0f85i7lh2tEDjk9DbwKZZSHUcz1D+1o2YwZDAdBgNVHQ4EFgQURJ1Hbn5BnEp/
    JrahD46R0FLPViAwHwYDVR0jBBgwFoAURJ1Hbn5BnEp/JrahD46R0FLPViAwFAYD
    VR0RBA0wC4IJbG9jYWxob3N0MAwGA1UdEwEB/wQCMAAwCgYIKoZIzj0EAwIDSAAw
    RQIhAO2csZo1Ih0N0Dw20EzlhmepZGe/DYF/hY4TXMICHcaaAiBL2aIelGxVr2xe
    mLjg10RFh00WpPenaGQLQ1dol4sfjQ==
    -----END CERTIFICATE-----
  tls.key: |
    -----BEGIN PRIVATE KEY-----
    MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgrVBPNu5HqsjaFGTt
    SBFR4Zd03QEk3HYPc2HdD2HOXhehRANCAARhQpLhQYQpNDNk4qQvgdb1gBOtazQW
    Lo6JpICtrpsB/MGxwDs6nL+JUH0f85i7lh2tEDjk9DbwKZZSHUcz1D+1
    -----END PRIVATE KEY-----
