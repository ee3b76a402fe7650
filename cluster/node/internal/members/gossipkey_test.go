package members

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/internal/membership/secrets"
	"rpp-node/cluster/node/bootstrap"
)

// Values that hold a secret never print it, with any formatting verb or log handler.
func TestSecretsDoNotPrint(t *testing.T) {
	secret := []byte("0123456789abcdef0123456789abcdef")
	keys := gossip.Keys{secret}
	for _, v := range []any{
		secrets.GossipKeys{Keys: keys}, &secrets.GossipKeys{Keys: keys}, gossip.Config{Keys: keys}, keys, &rotation{fresh: secret}, bootstrap.Founding{Passphrase: secret},
	} {
		var log bytes.Buffer
		slog.New(slog.NewTextHandler(&log, nil)).Info("text", "value", v)
		shown := log.String()
		for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x", "%d"} {
			shown += fmt.Sprintf(verb, v)
		}
		for _, form := range []string{string(secret[:16]), "48 49 50 51", "30313233", "0x30, 0x31"} {
			if strings.Contains(shown, form) {
				t.Errorf("%T shows its secret", v)
				break
			}
		}
	}
}
