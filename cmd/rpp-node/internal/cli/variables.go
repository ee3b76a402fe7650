package cli

import (
	"os"
	"strings"

	"rpp-node/prover/platform/kernels"
	"rpp-node/prover/platform/memory"
)

// LogLevelVariable sets the default of --log-level.
const LogLevelVariable = "RPP_LOG_LEVEL"

// synonyms lists the variables whose values are keywords, and gives the standard value for other usual
// words. The words "on" and "off" stand for all their spellings. An empty value selects the default.
var synonyms = map[string]map[string]string{
	// Warnings and errors are printed at every level.
	LogLevelVariable:   {"on": "info", "trace": "debug", "warn": "off", "warning": "off", "error": "off"},
	GPUVariable:        {"off": "", "cpu": ""},
	"RPP_MEMORY_LIMIT": {"off": "", "unlimited": "", "max": ""},
	kernels.Variable:   {"on": "auto", "off": "portable", "avx-2": "avx2", "avx-512": "avx512", "avx-512-float": "avx512-float", "avx-512-integer": "avx512-integer"},
	"RPP_NTT_TILES":    {"on": "on", "always": "on", "never": "off"},
	memory.HugePages:   {"on": "on", "always": "on", "never": "off"},
}

// NormaliseVariables rewrites the program's environment variables in their standard spelling, so that
// every reader, including a child process, accepts them as people type them. It removes blank variables.
func NormaliseVariables() {
	for _, entry := range os.Environ() {
		name, typed, _ := strings.Cut(entry, "=")
		if !strings.HasPrefix(name, "RPP_") || name == "RPP_PASSPHRASE" {
			continue
		}
		// Both calls fail only for text that an environment cannot contain.
		if value := standardValue(name, typed); value == "" {
			_ = os.Unsetenv(name)
		} else if value != typed {
			_ = os.Setenv(name, value)
		}
	}
}

func standardValue(name, typed string) string {
	value := strings.TrimSpace(typed)
	// Some readers of environment files, such as Docker, keep the quotes.
	if last := len(value) - 1; last > 0 && value[0] == value[last] && (value[0] == '"' || value[0] == '\'') {
		value = strings.TrimSpace(value[1:last])
	}
	words, isKeyword := synonyms[name]
	if !isKeyword {
		return value
	}
	value = strings.ToLower(value)
	switch on, isSwitch := Switch(value); {
	case isSwitch && !on:
		value = "off"
	case on && words["on"] != "":
		value = "on"
	}
	if standard, ok := words[value]; ok {
		return standard
	}
	return value
}

// Switch reads the usual words for on and off. isSwitch is false for any other value.
func Switch(value string) (on, isSwitch bool) {
	switch strings.ToLower(value) {
	case "off", "0", "false", "no", "none", "disable", "disabled":
		return false, true
	case "on", "1", "true", "yes", "enable", "enabled":
		return true, true
	}
	return false, false
}
