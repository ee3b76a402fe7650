package main

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

var deployDir = filepath.Join("..", "..", "deploy")

// Units, images and manifests call the program as it wants to be called.
func TestDeployedCommandsParse(t *testing.T) {
	call := regexp.MustCompile(`rpp-node [a-z][^;)'\n]*`)
	calls := map[string]int{}
	err := filepath.WalkDir(deployDir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		b, err := os.ReadFile(name)
		for line := range strings.Lines(string(b)) {
			if line = strings.TrimSpace(line); strings.HasPrefix(line, "#") || strings.HasPrefix(line, "Description=") {
				continue
			}
			line, _, _ = strings.Cut(line, " #")
			for _, c := range call.FindAllString(line, -1) {
				calls[filepath.Base(name)] += parses(t, name, strings.ReplaceAll(c, `"$role"`, "voter"))
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"rpp-node.service", "rpp-worker.service", "rpp-backup.service", "rpp-container", "voters.yaml", "workers.yaml"} {
		if calls[name] == 0 {
			t.Errorf("%s: no command found", name)
		}
	}
}

// The manual's commands run as root, and create files in the data directory that only their owner can read.
func TestUnitsTakeOverTheFilesOfRoot(t *testing.T) {
	units, err := filepath.Glob(filepath.Join(deployDir, "systemd", "*.service"))
	if err != nil || len(units) == 0 {
		t.Fatalf("no units: %v", err)
	}
	chown := regexp.MustCompile(`(?m)^ExecStartPre=-?\+chown .*--from=root rpp:rpp /var/lib/rpp`)
	for _, name := range units {
		if b, err := os.ReadFile(name); err != nil || !chown.Match(b) {
			t.Errorf("%s cannot read the files that root has created: %v", name, err)
		}
	}
}

// The Go runtime exits with 2 after a panic, so a unit may give up only on a status that no other failure has.
func TestUnitsRestartEveryNodeButARemovedOne(t *testing.T) {
	for _, name := range []string{"rpp-node.service", "rpp-worker.service"} {
		unit, err := os.ReadFile(filepath.Join(deployDir, "systemd", name))
		if err != nil {
			t.Fatal(err)
		}
		settings := regexp.MustCompile(`(?m)^(StartLimit|Restart=|RestartPrevent|Environment=RPP_REMOVED).*`).FindAllString(string(unit), -1)
		want := []string{"StartLimitIntervalSec=0", "Restart=on-failure", "Environment=RPP_REMOVED_EXIT_CODE=5", "RestartPreventExitStatus=5"}
		if !slices.Equal(settings, want) {
			t.Errorf("%s has %q, want %q", name, settings, want)
		}
	}
}

// An object of Kubernetes, as far as objects name each other.
type kubeObject struct {
	Kind     string
	Metadata struct{ Name string }
	Spec     struct {
		Selector       map[string]any
		ServiceName    string `yaml:"serviceName"`
		ScaleTargetRef struct{ Kind, Name string }
		Template       struct {
			Metadata struct{ Labels map[string]string }
			Spec     struct {
				InitContainers []kubeContainer `yaml:"initContainers"`
				Containers     []kubeContainer
				Volumes        []struct{ Name string }
			}
		}
		VolumeClaimTemplates []struct {
			Metadata struct{ Name string }
		} `yaml:"volumeClaimTemplates"`
	}
}

type kubeContainer struct {
	Name         string
	VolumeMounts []struct{ Name string } `yaml:"volumeMounts"`
	Env          []struct {
		Name      string
		ValueFrom struct {
			ResourceFieldRef struct{ Resource string } `yaml:"resourceFieldRef"`
		} `yaml:"valueFrom"`
	}
}

// Go sees a pod's limit on CPUs, but not its request.
func TestWorkerPodUsesOnlyItsShare(t *testing.T) {
	for _, v := range manifests(t)["Deployment/rpp-worker"].Spec.Template.Spec.Containers[0].Env {
		if v.Name == "GOMAXPROCS" && v.ValueFrom.ResourceFieldRef.Resource == "requests.cpu" {
			return
		}
	}
	t.Error("the worker's threads do not follow its request for CPUs")
}

func manifests(t *testing.T) map[string]kubeObject {
	files, err := filepath.Glob(filepath.Join(deployDir, "kubernetes", "*.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	found := map[string]kubeObject{}
	for _, name := range files {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for in := yaml.NewDecoder(bytes.NewReader(b)); ; {
			var m kubeObject
			if err := in.Decode(&m); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			found[m.Kind+"/"+m.Metadata.Name] = m
		}
	}
	return found
}

// What a manifest names is there: pods by their labels, volumes, services, what is scaled.
func TestManifestsFitTogether(t *testing.T) {
	all := manifests(t)
	for _, name := range []string{"StatefulSet/rpp-voter", "Deployment/rpp-worker", "PodDisruptionBudget/rpp-voter", "HorizontalPodAutoscaler/rpp-worker"} {
		if _, ok := all[name]; !ok {
			t.Errorf("no %s among %v", name, slices.Sorted(maps.Keys(all)))
		}
	}
	for name, m := range all {
		if labels := m.Spec.Selector; labels != nil {
			if inner, ok := labels["matchLabels"].(map[string]any); ok {
				labels = inner
			}
			if !selects(all, labels) {
				t.Errorf("%s selects pods with %v, which none has", name, labels)
			}
		}
		if s := m.Spec.ServiceName; s != "" && all["Service/"+s].Kind == "" {
			t.Errorf("%s: no service %s", name, s)
		}
		if to := m.Spec.ScaleTargetRef; to.Kind != "" && all[to.Kind+"/"+to.Name].Kind == "" {
			t.Errorf("%s: no %s %s", name, to.Kind, to.Name)
		}
		volumes := map[string]bool{}
		for _, v := range m.Spec.Template.Spec.Volumes {
			volumes[v.Name] = true
		}
		for _, v := range m.Spec.VolumeClaimTemplates {
			volumes[v.Metadata.Name] = true
		}
		for _, c := range slices.Concat(m.Spec.Template.Spec.InitContainers, m.Spec.Template.Spec.Containers) {
			for _, v := range c.VolumeMounts {
				if !volumes[v.Name] {
					t.Errorf("%s: container %s mounts %s, which is no volume of the pod", name, c.Name, v.Name)
				}
			}
		}
	}
}

// selects says whether some pod has all labels.
func selects(all map[string]kubeObject, labels map[string]any) bool {
	for _, m := range all {
		has := m.Spec.Template.Metadata.Labels
		missing := len(has) == 0
		for key, value := range labels {
			missing = missing || has[key] != value
		}
		if !missing {
			return true
		}
	}
	return false
}
