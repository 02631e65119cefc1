# Self-signed certificates. Their keys are public: use them only to try this example.
apiVersion: v1
kind: Secret
metadata: {name: shop-tls}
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
---
apiVersion: v1
kind: Secret
metadata: {name: blog-tls}
type: kubernetes.io/tls
stringData:
  tls.crt: |
    -----BEGIN CERTIFICATE-----
    MIIBpzCCAU2gAwIBAgIUJp4S3qSGisqaMRi4xaUgi8+WjuowCgYIKoZIzj0EAwIw
    GzEZMBcGA1UEAwwQYmxvZy5leGFtcGxlLm9yZzAgFw0yNjEyMzAwODQ1NTZaGA8y
    MTI2MTIwNjA4NDU1NlowGzEZMBcGA1UEAwwQYmxvZy5leGFtcGxlLm9yZzBZMBMG
    ByqGSM49AgEGCCqGSM49AwEHA0IABLxgjVQASZ98tJrtGQ93Abl88UXY7FQHOh/C
    j5TRK4/rLsB7N150A9yn3TlqzmRjyfpgo70MyYtbhxmRs9c2UJajbTBrMB0GA1Ud
    DgQWBBQy2uGpon7cbh7D/waHFhgp7TuWJTAfBgNVHSMEGDAWgBQy2uGpon7cbh7D
    /waHFhgp7TuWJTAbBgNVHREEFDASghBibG9nLmV4YW1wbGUub3JnMAwGA1UdEwEB
    /wQCMAAwCgYIKoZIzj0EAwIDSAAwRQIhAMl85YJ19AC1QFxw0E+zgQHY2dRP1d7z
    JwwQbffdWuocAiB0sAlFXOqn3Om84rI8mpurYeHOT/zMMS/mS8o4djAJag==
    -----END CERTIFICATE-----
  tls.key: |
    -----BEGIN PRIVATE KEY-----
    MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgDo+amf9OEC3kVEYf
    nYUucWDtr4Kfzs91W2+1Wz6maY2hRANCAAS8YI1UAEmffLSa7RkPdwG5fPFF2OxU
    Bzofwo+U0SuP6y7AezdedAPcp905as5kY8n6YKO9DMmLW4cZkbPXNlCW
    -----END PRIVATE KEY-----
---
apiVersion: v1
kind: Secret
metadata: {name: wiki-tls}
type: kubernetes.io/tls
stringData:
  tls.crt: |
    -----BEGIN CERTIFICATE-----
    MIIBqDCCAU2gAwIBAgIUGqX+HRwB7XA7TKgiUyehw7vc73UwCgYIKoZIzj0EAwIw
    GzEZMBcGA1UEAwwQd2lraS5leGFtcGxlLm9yZzAgFw0yNjEyMzAwODQ1NTZaGA8y
    MTI2MTIwNjA4NDU1NlowGzEZMBcGA1UEAwwQd2lraS5leGFtcGxlLm9yZzBZMBMG
    ByqGSM49AgEGCCqGSM49AwEHA0IABKr8vSmGKeQ74JqpLckgNzUiMKjZ5xNJLYbs
    BJW4RXkTDgP9Lk52sV5qXtJW9+Q0dzwkZdceeU0pSaam/ahxxNqjbTBrMB0GA1Ud
    DgQWBBQ3tYhAPxp+r3qMvBfiWyazSZ3SdTAfBgNVHSMEGDAWgBQ3tYhAPxp+r3qM
    vBfiWyazSZ3SdTAbBgNVHREEFDASghB3aWtpLmV4YW1wbGUub3JnMAwGA1UdEwEB
    /wQCMAAwCgYIKoZIzj0EAwIDSQAwRgIhAKkV+RfaEzCAmNsDeWzJmc30i6sqeVOc
    TMgXZ9GMmyAAAiEAsz43ljroh+7lj9QLJhy7ckQK16/L8vmndBT3uvhYMkY=
    -----END CERTIFICATE-----
  tls.key: |
    -----BEGIN PRIVATE KEY-----
    MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgK4bQzFo6zytqQ3tT
    JZ2GPXw1rWBPUGVW+7YMnncLeGGhRANCAASq/L0phinkO+CaqS3JIDc1IjCo2ecT
    SS2G7ASVuEV5Ew4D/S5OdrFeal7SVvfkNHc8JGXXHnlNKUmmpv2occTa
    -----END PRIVATE KEY-----
