// Connects to ports of loopback with the defaults of Go's TLS client, and prints a line for each: "ok", or the error.
// The arguments are a CA in PEM, the server's name, and the ports.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
)

func main() {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(os.Args[1]))
	for _, port := range os.Args[3:] {
		connection, err := tls.Dial("tcp", "127.0.0.1:"+port, &tls.Config{RootCAs: roots, ServerName: os.Args[2]})
		if err != nil {
			fmt.Println(err)
			continue
		}
		connection.Close()
		fmt.Println("ok")
	}
}
