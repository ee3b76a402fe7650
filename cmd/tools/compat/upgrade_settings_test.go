package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"rpp-node/cluster/test/poll"
)

// editSettings gives a cluster settings that are not defaults, and files with values that do not apply. It returns a
// function that checks that no value has changed since.
func (r *roll) editSettings(old string) (wantUnchanged func(program string)) {
	r.run(old, "cluster", "settings", "set", "limits.tenant_jobs", "500", "--data", "a")
	r.run(old, "cluster", "settings", "set", "limits.key_grace", "2h", "--data", "a")
	for _, name := range []string{"a", "b", "c"} {
		r.editKey(name, "keep_proofs", "'365d'")
		r.editKey(name, "security_floor", "120.0")
	}
	r.editKey("b", "key_grace", "'3h'")
	r.editKey("c", "queue_wait", "'5s'")
	r.editKey("c", "quota", "'1GiB'")
	for _, name := range []string{"a", "b", "c"} {
		r.stop(name)
		r.start(old, name)
		r.whole(old)
	}
	var before map[string]string
	poll.Until(r.t.Context(), r.t, "the settings apply", poll.DefaultLimit, func() (err error) {
		if before, err = r.settings(old); err == nil && (before["store.keep_proofs"] != "8760h0m0s" || before["limits.tenant_jobs"] != "500" || before["limits.key_grace"] != "2h0m0s") {
			err = fmt.Errorf("the settings are %v", before)
		}
		return err
	})
	return func(program string) {
		var now map[string]string
		poll.Until(r.t.Context(), r.t, "a leader lists the settings", poll.DefaultLimit, func() (err error) {
			now, err = r.settings(program)
			return err
		})
		for key, value := range before {
			if now[key] != value {
				r.t.Errorf("%s has changed from %s to %s", key, value, now[key])
			}
		}
	}
}

// loseRetention gives every voter's file the default retention, as a template would. No release may take that for an
// edit, not even after a downgrade.
func (r *roll) loseRetention() {
	for _, name := range []string{"a", "b", "c"} {
		r.editKey(name, "keep_proofs", "'30d'")
	}
}

func (r *roll) editKey(name, key, value string) {
	r.t.Helper()
	file := filepath.Join(r.dir, name, "config.toml")
	line := regexp.MustCompile(`(?m)^(# *)?` + key + ` = .*$`)
	text, err := os.ReadFile(file)
	if !line.Match(text) {
		r.t.Fatalf("%s lacks the key %s: %v", file, key, err)
	}
	if err := os.WriteFile(file, line.ReplaceAll(text, []byte(key+" = "+value)), 0o600); err != nil {
		r.t.Fatal(err)
	}
}

// settings returns the values that apply, by their keys.
func (r *roll) settings(program string) (map[string]string, error) {
	var listing struct {
		Settings []struct{ Key, Value string }
	}
	b, err := r.command(program, "cluster", "settings", "--data", "a", "--json", "--timeout", "5s").Output()
	if err == nil {
		err = json.Unmarshal(b, &listing)
	}
	values := map[string]string{}
	for _, s := range listing.Settings {
		values[s.Key] = s.Value
	}
	return values, err
}
