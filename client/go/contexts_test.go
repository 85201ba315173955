package holdfast

import (
	"os"
	"path/filepath"
	"testing"
)

func TestReadsTheContextsOfTheCommandLine(t *testing.T) {
	folder := t.TempDir()
	t.Setenv("XDG_CONFIG_HOME", folder)
	for _, name := range []string{"ADDRESS", "CERTIFICATES", "CONTEXT", "USER", "API_KEY"} {
		t.Setenv("HOLDFAST_"+name, "")
	}
	check(t, os.Mkdir(filepath.Join(folder, "holdfast"), 0o700))
	check(t, os.WriteFile(filepath.Join(folder, "holdfast", "contexts.properties"), []byte("\uFEFF#current=other\r\ncurrent = test\r\n"+
		`test.address=a\:1,\`+"\r\n  "+`b\:2`+"\r\n"+`test.certificates=C\:\\new\\\u00e4\uD83D\uDE00`+"\r\n"+
		"other.address:c:3\nother.certificates=d\nother.user=billing\n"), 0o600))
	filled := func(config Config) any {
		if err := config.fillDefaults(); err != nil {
			return err
		}
		return []any{config.Addresses, config.Certificates, config.Login != nil}
	}

	expect(t, filled(Config{}), `[a:1,b:2 C:\new\ä😀 false]`)
	expect(t, filled(Config{IgnoreEnvironment: true}), "[127.0.0.1:7400  false]")
	expect(t, filled(Config{Context: "gone"}), `there is no context "gone": see holdfast context list`)
	expect(t, filled(Config{Context: "test", Addresses: "e:5"}), "set Context or Addresses, not both")
	t.Setenv("HOLDFAST_ADDRESS", "e:5")
	expect(t, filled(Config{}), "[e:5  false]")
	t.Setenv("HOLDFAST_CONTEXT", "other")
	expect(t, filled(Config{}), `set HOLDFAST_PASSWORD to the password of user "billing"`)
	t.Setenv("HOLDFAST_PASSWORD", "secret")
	expect(t, filled(Config{}), "[c:3 d true]")
	expect(t, filled(Config{Addresses: "f:6"}), "[f:6  false]")
}
