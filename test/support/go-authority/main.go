// Prints a self-signed CA and its key in PEM, with the defaults of Go's library. The argument is "rsa" or "ecdsa".
package main

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"os"
	"time"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	var key crypto.Signer
	var block pem.Block
	// The formats in which cert-manager stores keys.
	if os.Args[1] == "rsa" {
		made := must(rsa.GenerateKey(rand.Reader, 2048))
		key, block = made, pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(made)}
	} else {
		made := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
		key, block = made, pem.Block{Type: "EC PRIVATE KEY", Bytes: must(x509.MarshalECPrivateKey(made))}
	}
	template := &x509.Certificate{
		Subject:               pkix.Name{CommonName: "gatewright"},
		NotBefore:             time.Now(),
		NotAfter:              time.Now().AddDate(0, 0, 90),
		IsCA:                  true,
		BasicConstraintsValid: true,
		KeyUsage:              x509.KeyUsageCertSign | x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment,
	}
	certificate := must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))
	os.Stdout.Write(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}))
	os.Stdout.Write(pem.EncodeToMemory(&block))
}
