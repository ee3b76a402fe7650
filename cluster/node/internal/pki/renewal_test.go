package pki

import (
	"context"
	"crypto/x509"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// One voter that can issue a certificate is enough, whatever the other voters do.
func TestFirstCertificate(t *testing.T) {
	refused := errors.New("its issuer has ended")
	for _, c := range []struct {
		what    string
		voters  []string
		longest time.Duration
		err     error
	}{
		{"all but the last refuse", []string{"refuses", "refuses", "refuses", "gives"}, 0, nil},
		{"the first two stand still", []string{"stands", "stands", "gives"}, 2 * renewHeadStart, nil},
		{"all refuse", []string{"refuses", "refuses"}, 0, refused},
		{"one refuses, one stands still", []string{"refuses", "stands"}, time.Minute, context.DeadlineExceeded},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			began := time.Now()
			given := []*x509.Certificate{{}}
			chain, _, err := firstCertificate(ctx, c.voters, func(ctx context.Context, address string) (chain, roots []*x509.Certificate, err error) {
				switch address {
				case "gives":
					return given, nil, nil
				case "stands":
					<-ctx.Done()
					return nil, nil, ctx.Err()
				}
				return nil, nil, refused
			})
			if took := time.Since(began); !errors.Is(err, c.err) || (err == nil) != (len(chain) == 1) || took > c.longest {
				t.Errorf("%s: %d certificates, %v, after %s; want %v within %s", c.what, len(chain), err, took, c.err, c.longest)
			}
		})
	}
	if _, _, err := firstCertificate(t.Context(), nil, nil); err == nil {
		t.Error("nobody gives a certificate")
	}
}
