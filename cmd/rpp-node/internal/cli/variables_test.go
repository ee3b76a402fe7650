package cli

import (
	"os"
	"testing"
)

func TestNormaliseVariables(t *testing.T) {
	for name, values := range map[string]map[string]string{
		"RPP_LOG_LEVEL":    {"": "", " INFO\r": "info", "warn": "off", "0": "off", "True": "info", "'trace'": "debug", "loud": "loud"},
		"RPP_KERNELS":      {"Portable": "portable", "AVX-512": "avx512", "AVX-512-Float": "avx512-float", " ": ""},
		"RPP_GPU":          {"CPU": "", "Off": "", "0": "", "1": "1", "CUDA:1 ": "cuda:1"},
		"RPP_NTT_TILES":    {"1": "on", "no": "off"},
		"RPP_HUGE_PAGES":   {"ON": "on", "1": "on", "no": "off"},
		"RPP_MEMORY_LIMIT": {"0": "", "Unlimited": "", `"2 GiB"`: "2 gib"},
		"RPP_DATA":         {"Off": "Off", `"My Node" `: "My Node", `"`: `"`, `""`: ""},
		"RPP_PASSPHRASE":   {` "Secret" `: ` "Secret" `},
		"OTHER":            {" ": " "},
	} {
		for typed, want := range values {
			t.Setenv(name, typed)
			NormaliseVariables()
			if got, set := os.LookupEnv(name); got != want || set != (want != "") {
				t.Errorf("%s=%q becomes %q (set: %v), want %q", name, typed, got, set, want)
			}
		}
	}
}
