package holdfast

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// Config says where a cluster is, and how to log in.
type Config struct {
	// Addresses has HOST:PORT of one or more nodes, separated by commas.
	// Default: $HOLDFAST_ADDRESS, then 127.0.0.1:7400.
	Addresses string
	// Certificates is a folder with ca.crt, and optionally client.crt and client.key. It turns TLS on.
	// Default: $HOLDFAST_CERTIFICATES.
	Certificates string
	// Login identifies a client that has no certificate.
	// Default: $HOLDFAST_USER with $HOLDFAST_PASSWORD, then $HOLDFAST_API_KEY.
	Login Login
	// RequestTimeout limits a request with all its retries, and the start of a stream. Default: 30 s.
	RequestTimeout time.Duration
	// OnRetry, if set, gets the failures after which a call is repeated or a job is delivered again.
	OnRetry func(error)
}

// Login returns the header "authorization". The client calls it before each request, and again after an error.
type Login func(context.Context) (string, error)

// Password logs in as a user.
func Password(user, password string) Login {
	return func(context.Context) (string, error) {
		return "Basic " + base64.StdEncoding.EncodeToString([]byte(user+":"+password)), nil
	}
}

// Bearer logs in with an API key, or with a token of an identity provider.
func Bearer(secret string) Login {
	return func(context.Context) (string, error) { return "Bearer " + strings.TrimSpace(secret), nil }
}

func (c *Config) fillDefaults() error {
	if c.Addresses == "" {
		if variable("CONTEXT") != "" {
			return errors.New("set HOLDFAST_ADDRESS instead of HOLDFAST_CONTEXT: the Go client reads no contexts")
		}
		c.Addresses = variable("ADDRESS")
	}
	if c.Addresses == "" {
		c.Addresses = "127.0.0.1:7400"
	}
	if c.Certificates == "" {
		c.Certificates = variable("CERTIFICATES")
	}
	if c.RequestTimeout == 0 {
		c.RequestTimeout = 30 * time.Second
	}
	switch user, password, key := variable("USER"), variable("PASSWORD"), variable("API_KEY"); {
	case c.Login != nil:
	case user != "" && password == "":
		return fmt.Errorf("set HOLDFAST_PASSWORD to the password of user %q", user)
	case user != "":
		c.Login = Password(user, password)
	case key != "":
		c.Login = Bearer(key)
	}
	if c.Login != nil && c.Certificates == "" {
		return errors.New("set Certificates, too: credentials are sent only over encrypted connections")
	}
	return nil
}

func variable(name string) string {
	return strings.TrimSpace(os.Getenv("HOLDFAST_" + name))
}

func readCertificates(folder string) (*tls.Config, error) {
	authority, err := readPEM(folder, "ca.crt")
	if err != nil {
		return nil, err
	}
	config := &tls.Config{RootCAs: x509.NewCertPool(), MinVersion: tls.VersionTLS12}
	if !config.RootCAs.AppendCertsFromPEM(authority) {
		return nil, errors.New("ca.crt has no certificate in PEM format")
	}
	// Each new connection reads the files again, so a renewal needs no restart.
	config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return readIdentity(folder) }
	_, err = readIdentity(folder)
	return config, err
}

func readIdentity(folder string) (*tls.Certificate, error) {
	chain, err := readPEM(folder, "client.crt")
	if errors.Is(err, os.ErrNotExist) {
		return &tls.Certificate{}, nil
	} else if err != nil {
		return nil, err
	}
	key, err := readPEM(folder, "client.key")
	if err != nil {
		return nil, err
	}
	identity, err := tls.X509KeyPair(chain, key)
	return &identity, err
}

func readPEM(folder, name string) ([]byte, error) {
	text, err := os.ReadFile(filepath.Join(folder, name))
	return bytes.TrimPrefix(text, []byte("\uFEFF")), err
}
