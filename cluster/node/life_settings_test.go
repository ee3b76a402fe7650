package node

import (
	"context"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/settings"
)

const (
	keptFor      = 365 * day
	retentionKey = settings.KeepProofs
)

// choice is a value of a setting, as it is typed and as the status shows it.
type choice struct{ key, typed, shown string }

var (
	yearOfRetention = choice{retentionKey, "365d", "8760h0m0s"}
	limitOnJobs     = choice{"limits.tenant_jobs", "500", "500"}
)

// A story sets these values, none of which deletes a proof or refuses a job. The voters' files disagree about the keys
// of the first list, and agree about those of the second list.
var disputedChoices = []choice{
	yearOfRetention,
	{retentionKey, "200d", "4800h0m0s"},
	limitOnJobs,
}

var agreedChoices = []choice{
	{"limits.queue_wait", "45m", "45m0s"},
	{"store.quota", "3GiB", "3GiB"},
	{"cluster.security_floor", "104", "104"},
	{"advanced.lease", "20s", "20s"},
}

// differentSettings gives the founder a year's retention. Every other voter has a shorter retention and its own limit
// on jobs, as if its operator had forgotten the cluster's values.
func differentSettings(seed uint64) func(*config.Config) {
	return func(c *config.Config) {
		if c.Node.Name == "voter-1" {
			c.Store.KeepProofs = config.Duration(keptFor)
			return
		}
		random := rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(c.Node.Name)))))
		retentions := []config.Duration{c.Store.KeepProofs, config.Duration(time.Hour), config.Duration(time.Minute)}
		c.Store.KeepProofs = retentions[random.IntN(len(retentions))]
		var number int
		_, _ = fmt.Sscanf(c.Node.Name, "voter-%d", &number)
		c.Limits.TenantJobs = 1 + number
	}
}

// settingsInForce returns the value of each setting, by its key.
func (s *story) settingsInForce() map[string]string {
	values := map[string]string{}
	s.until("the leader lists the settings", func() error {
		status, err := s.node(s.awaitLeader()).ClusterStatus(s.ctx)
		for _, setting := range status.GetSettings() {
			values[setting.Key] = setting.Value
		}
		if err == nil && len(values) == 0 {
			err = fmt.Errorf("the status has no settings: %v", status.Reasons)
		}
		return err
	})
	return values
}

// checkSettings expects the founder's settings, apart from those that the story has set.
func (s *story) checkSettings() {
	s.t.Helper()
	want := maps.Clone(s.founded)
	maps.Copy(want, s.overrides)
	got := s.settingsInForce()
	for key, value := range want {
		if got[key] != value {
			s.fail("settings: %s is %q, want %s", key, got[key], value)
		}
	}
}

func (s *story) setSetting() { s.set(pick(s, slices.Concat(disputedChoices, agreedChoices))) }

func (s *story) set(c choice) {
	if s.overrides[c.key] != c.shown {
		s.requestSetting(&rppv1.SetSettingRequest{Key: c.key, Value: c.typed})
		s.overrides[c.key] = c.shown
	}
}

// resetSetting sets and resets a key, which then has its default.
func (s *story) resetSetting() {
	c := pick(s, agreedChoices)
	s.set(c)
	s.checkSettings()
	s.requestSetting(&rppv1.SetSettingRequest{Key: c.key, ToDefault: true})
	setting := settings.Named(c.key)
	s.overrides[c.key] = setting.Text(setting.Default())
}

func (s *story) requestSetting(request *rppv1.SetSettingRequest) {
	s.mutate(s.admin, func(ctx context.Context, c *api.Client) (string, error) {
		_, err := c.Cluster.SetSetting(ctx, request)
		return "settings.change " + request.Key, err
	})
}

// shortenUnconfirmed asks for a retention that would delete every proof. The cluster must count the proofs and refuse.
func (s *story) shortenUnconfirmed() {
	s.fetchProofs()
	s.asOperator("shortening the retention", func(ctx context.Context, o *caller.Caller) error {
		request := &rppv1.SetSettingRequest{Key: retentionKey, Value: "1m", DryRun: true}
		preview, err := o.Cluster.SetSetting(ctx, request)
		if err != nil {
			return err
		}
		if int(preview.DeletedProofs) != len(s.jobs) {
			s.fail("settings: the preview counts %d proofs, want %d", preview.DeletedProofs, len(s.jobs))
		}
		request.DryRun = false
		_, err = o.Cluster.SetSetting(ctx, request)
		if err == nil {
			s.fail("settings: a retention that deletes proofs was accepted without a confirmation")
		}
		if fault.Is(err, fault.CodeUnconfirmed) {
			return nil
		}
		return err
	})
}

// misconfiguredStarts restarts every voter with a wrong file or without a file, and later with its usual file.
func (s *story) misconfiguredStarts() {
	s.restartWith(pick(s, []func(*Config){withoutFile, minuteForMonth}))
}

func withoutFile(c *Config) {
	defaults := config.Default()
	c.Config.Store.KeepProofs, c.Config.Limits = defaults.Store.KeepProofs, defaults.Limits
	c.OmittedKeys = []string{retentionKey, limitOnJobs.key}
}

func minuteForMonth(c *Config) { c.Config.Store.KeepProofs = config.Duration(time.Minute) }

func (s *story) restartWith(mistake func(*Config)) {
	s.fetchProofs()
	for _, s.startWith = range []func(*Config){mistake, nil} {
		for _, name := range slices.Backward(s.voters()) {
			s.stop(name)
			s.start(name)
			s.settled()
		}
		s.jump(2 * time.Minute)
		time.Sleep(3 * expirePause)
		s.checkSettings()
		s.fetchProofs()
	}
}
