package main

import (
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"rpp-node/cluster/api"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/metrics"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/tools/compat/intended"
)

var record = flag.String("record", "", "write what programs may rely on to a file, when a release is made")

// surface is what programs and people may rely on, a line each: commands and flags,
// configuration keys, metrics, error codes, routes, and the messages of the protocol.
type surface map[string]bool

func (s surface) add(format string, args ...any) { s[fmt.Sprintf(format, args...)] = true }

func (s surface) lines() []string {
	var list []string
	for l := range s {
		list = append(list, l)
	}
	slices.Sort(list)
	return list
}

// missing is what a release had and s lacks.
func (s surface) missing(release []string) (gone []string) {
	for _, l := range release {
		if l != "" && !s[l] {
			gone = append(gone, l)
		}
	}
	return gone
}

// surfaceOf looks at this program.
func surfaceOf(t *testing.T) surface {
	t.Helper()
	s := surface{}
	p, err := newParser(&commands{}, &cli.Env{Out: io.Discard, Err: io.Discard}, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	s.command("", p.Model.Node)
	s.keys("", reflect.TypeFor[config.Config]())
	s.metrics(metrics.New(metrics.Options{}))
	for _, c := range fault.Codes() {
		s.add("code %s", c)
	}
	for _, r := range api.Routes() {
		s.add("route %s", r)
	}
	protoregistry.GlobalFiles.RangeFiles(func(f protoreflect.FileDescriptor) bool {
		if strings.HasPrefix(string(f.Package()), "rpp.") {
			s.contract(f)
		}
		return true
	})
	return s
}

// command adds a command with what it takes, and those below it.
func (s surface) command(path string, n *kong.Node) {
	s.add("command%s", path)
	for _, f := range n.Flags {
		s.value(path+" --"+f.Name, f.Value)
		if f.Short != 0 {
			s.add("short%s --%s -%c", path, f.Name, f.Short)
		}
	}
	for i, a := range n.Positional {
		s.value(fmt.Sprintf("%s argument %d", path, i+1), a)
	}
	if d := n.DefaultCmd; d != nil && d.Tag.Default == "withargs" { // The group itself takes this command's arguments.
		s.command(path, d)
	}
	for _, c := range n.Children {
		for _, name := range append([]string{c.Name}, c.Aliases...) {
			s.command(path+" "+name, c)
		}
	}
}

func (s surface) value(path string, v *kong.Value) {
	kind := "value"
	switch {
	case v.IsBool():
		kind = "switch"
	case v.IsSlice():
		kind = "list"
		if v.Flag != nil && v.Tag.Sep == -1 { // A flag that repeats without a separator takes any single value unchanged.
			s.add("takes%s value", path)
		}
	}
	s.add("takes%s %s", path, kind)
	if v.Tag != nil {
		for _, e := range v.Tag.Envs {
			s.add("environment%s %s", path, e)
		}
	}
	for _, e := range v.EnumSlice() {
		if v.Enum != "" {
			s.add("accepts%s %s", path, e)
		}
	}
	if !v.Required {
		s.add("optional%s", path)
	}
	if v.HasDefault {
		s.add("default%s %s", path, v.Default)
	}
}

// keys adds the keys of a configuration file.
func (s surface) keys(path string, t reflect.Type) {
	for i := range t.NumField() {
		f := t.Field(i)
		name, _, _ := strings.Cut(f.Tag.Get("toml"), ",")
		if name == "" || name == "-" {
			continue
		}
		if f.Type.Kind() == reflect.Struct {
			s.keys(path+name+".", f.Type)
			continue
		}
		s.add("key %s%s %s", path, name, f.Type.Kind())
	}
}

func (s surface) metrics(c prometheus.Collector) {
	descriptions := make(chan *prometheus.Desc, 1000)
	c.Describe(descriptions)
	close(descriptions)
	for d := range descriptions {
		// Desc{fqName: "name", help: "...", constLabels: {}, variableLabels: {a,b}}
		text := d.String()
		_, name, _ := strings.Cut(text, `fqName: "`)
		name, _, _ = strings.Cut(name, `"`)
		s.add("metric %s", name)
		_, labels, _ := strings.Cut(text, "variableLabels: {")
		labels, _, _ = strings.Cut(labels, "}")
		for _, l := range strings.FieldsFunc(labels, func(r rune) bool { return r == ',' || r == ' ' }) {
			s.add("label %s %s", name, l)
		}
	}
}

// contract adds what a client that was generated from a file relies on: numbers and types
// on the wire, names in JSON, and how calls stream.
func (s surface) contract(f protoreflect.FileDescriptor) {
	for i := range f.Services().Len() {
		for j, all := 0, f.Services().Get(i).Methods(); j < all.Len(); j++ {
			m := all.Get(j)
			s.add("call %s takes %s stream=%t gives %s stream=%t", m.FullName(), m.Input().FullName(), m.IsStreamingClient(), m.Output().FullName(), m.IsStreamingServer())
		}
	}
	s.enums(f.Enums())
	s.messages(f.Messages())
}

func (s surface) enums(all protoreflect.EnumDescriptors) {
	for i := range all.Len() {
		for j, values := 0, all.Get(i).Values(); j < values.Len(); j++ {
			s.add("enum %s %d %s", all.Get(i).FullName(), values.Get(j).Number(), values.Get(j).Name())
		}
	}
}

func (s surface) messages(all protoreflect.MessageDescriptors) {
	for i := range all.Len() {
		m := all.Get(i)
		s.enums(m.Enums())
		s.messages(m.Messages())
		for j, fields := 0, m.Fields(); j < fields.Len(); j++ {
			f := fields.Get(j)
			kind := f.Kind().String()
			if f.Message() != nil {
				kind = string(f.Message().FullName())
			} else if f.Enum() != nil {
				kind = string(f.Enum().FullName())
			}
			s.add("field %s %d %s json=%s %s %s", m.FullName(), f.Number(), f.Name(), f.JSONName(), f.Cardinality(), kind)
		}
	}
}

// A program that was written against the last release finds all that it relied on, except for the intended breaks.
func TestCompatSurface(t *testing.T) {
	s := surfaceOf(t)
	if *record != "" {
		if err := os.WriteFile(*record, []byte(strings.Join(s.lines(), "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	files, err := filepath.Glob(filepath.Join("testdata", "compat", "*.txt"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no release to compare with: %v", err)
	}
	for _, f := range files {
		b, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		for _, gone := range s.missing(strings.Split(string(b), "\n")) {
			if !intended.Break(gone) {
				t.Errorf("release %s had, and this program lacks: %s", strings.TrimSuffix(filepath.Base(f), ".txt"), gone)
			}
		}
	}
}

// One of each kind is taken away, and each must be missed.
func TestCompatNoticesBreaks(t *testing.T) {
	now := surfaceOf(t)
	kinds := map[string]string{}
	for _, l := range now.lines() {
		kind, _, _ := strings.Cut(l, " ")
		kinds[kind] = l
	}
	for _, kind := range []string{"command", "takes", "environment", "accepts", "key", "metric", "label", "code", "route", "call", "enum", "field"} {
		planted := kinds[kind]
		if planted == "" {
			t.Errorf("nothing of kind %q is looked at", kind)
			continue
		}
		changed := surface{}
		for l := range now {
			changed[l] = l != planted
		}
		if gone := changed.missing(now.lines()); !slices.Equal(gone, []string{planted}) {
			t.Errorf("without %q: %q are missed", planted, gone)
		}
	}
}
