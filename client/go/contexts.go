package holdfast

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf16"
)

// The command line keeps its contexts in a file of Java properties.
var (
	property = regexp.MustCompile(`(?ms)^[ \t]*([^\s:=#!](?:\\.|[^\s:=\\])*)[ \t]*[:=]?[ \t]*((?:\\.|[^\n\\])*)`)
	escape   = regexp.MustCompile(`(?:\\u[0-9a-fA-F]{4})+|\\\n[ \t]*|\\.`)
	lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\uFEFF", "")
	controls = strings.NewReplacer("t", "\t", "n", "\n", "r", "\r", "f", "\f")
)

type savedContext struct {
	address, certificates, user string
}

// readContext returns the current context if the name is empty. Its fields are empty if there is none.
func readContext(name string) (savedContext, error) {
	folder := strings.TrimSpace(os.Getenv("XDG_CONFIG_HOME"))
	if home, err := os.UserHomeDir(); folder == "" && err == nil {
		folder = filepath.Join(home, ".config")
	}
	entries := map[string]string{}
	if file := filepath.Join(folder, "holdfast", "contexts.properties"); folder != "" && exists(file) {
		text, err := readText(file)
		if err != nil {
			return savedContext{}, fmt.Errorf("cannot read the contexts in %s: %w", file, err)
		}
		for _, found := range property.FindAllStringSubmatch(text, -1) {
			entries[unescape(found[1])] = strings.TrimSpace(unescape(found[2]))
		}
	}
	if name == "" {
		name = entries["current"]
	}
	if name != "" && entries[name+".address"] == "" {
		return savedContext{}, fmt.Errorf("there is no context %q: see holdfast context list", name)
	}
	return savedContext{entries[name+".address"], entries[name+".certificates"], entries[name+".user"]}, nil
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// readText takes UTF-8, UTF-16 with a byte order mark, and all line ends.
func readText(file string) (string, error) {
	if info, err := os.Stat(file); err == nil && info.Size() > 1<<20 {
		return "", errors.New("the file has more than 1 MiB")
	}
	data, err := os.ReadFile(file)
	text := string(data)
	if isBigEndian := strings.HasPrefix(text, "\xfe\xff"); isBigEndian || strings.HasPrefix(text, "\xff\xfe") {
		units := make([]uint16, len(data)/2)
		for i := range units {
			high, low := data[2*i+1], data[2*i]
			if isBigEndian {
				high, low = low, high
			}
			units[i] = uint16(high)<<8 | uint16(low)
		}
		text = string(utf16.Decode(units))
	}
	return lineEnds.Replace(text), err
}

func unescape(text string) string {
	return escape.ReplaceAllStringFunc(text, func(found string) string {
		if len(found) == 2 && found[1] != '\n' {
			return controls.Replace(found[1:])
		} else if found[1] != 'u' {
			return strings.TrimLeft(found[1:], "\n \t")
		}
		var units []uint16
		for _, digits := range strings.Split(found, `\u`)[1:] {
			unit, _ := strconv.ParseUint(digits, 16, 16) // the pattern has checked them
			units = append(units, uint16(unit))
		}
		return string(utf16.Decode(units))
	})
}
