//! Kubernetes Secrets and secret variables, which must reach neither a scenario nor a message.

use super::*;

const FENCING: &str = "HDFS-SITE.XML_dfs.ha.fencing.methods";

/// A ConfigMap with the cluster's settings as variables.
fn config_map() -> String {
    let rows = CLUSTER.iter().map(|(key, value)| format!("  HDFS-SITE.XML_{key}: \"{value}\"\n"));
    let rows = String::from_iter(rows);
    format!("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: hadoop\ndata:\n{rows}")
}

fn secret() -> String {
    format!(
        "apiVersion: v1\nkind: Secret\nmetadata:\n  name: fence\nstringData:\n  \
         {FENCING}: shell(ipmitool -P {SECRET} off)\n"
    )
}

#[track_caller]
fn assert_only_config_map_is_read(checked: &Checked) {
    assert!(!format!("{checked:?}").contains(SECRET), "{checked:?}");
    assert_contains(checked.toml(), "shell(/bin/true)");
    assert!(!checked.toml().contains("ipmitool"), "{}", checked.toml());
    assert!(!checked.unassessed().contains(&"ConfigMap hadoop"), "{:?}", checked.unassessed());
    assert!(!checked.toml().contains("left out ConfigMap"), "{}", checked.toml());
}

#[test]
fn a_secret_is_not_read_in_any_form() {
    let secret = secret();
    let with_file = |name: &str, line: &str| {
        format!("apiVersion: v1\nkind: Secret\nstringData:\n  {name}: |\n    {line}\n")
    };
    let setting = format!("shell(ipmitool -P {SECRET} off)");
    let as_data = secret.replace("stringData", "data");
    let as_item = as_data.replace('\n', "\n  ");
    for (name, text) in [
        ("secret.yaml", secret.clone()),
        ("secret.txt", secret.clone()),
        ("secret.yaml", secret.replace('\n', "\r\n")),
        ("secret.yaml", as_data.clone()),
        ("secret.yaml", as_data.replace("kind: Secret\n", "") + "kind: 'Secret' # last\n"),
        ("secret.yaml", secret.replace("kind: Secret\n", "")),
        ("secret.yaml", as_data.replace("kind: Secret", "Kind: secret")),
        ("secret.yaml", as_data.replace("Secret", "SealedSecret")),
        ("secret.yaml", format!("{secret}  broken: [\n")),
        ("list.yaml", format!("apiVersion: v1\nkind: List\nitems:\n- {as_item}")),
        ("two.yaml", format!("{secret}---\napiVersion: v1\nkind: Service\n")),
        ("secret.yaml", with_file("a.env", &format!("HDFS_CONF_dfs_ha_fencing_methods={setting}"))),
        ("kustomization.yaml", format!("secretGenerator:\n- literals:\n  - {FENCING}={setting}\n")),
    ] {
        let checked = folder(&[("a.yaml", &config_map()), (name, &text)]);
        assert_only_config_map_is_read(&checked.expect(&text));
    }
    assert_refused(file("secret.yaml", secret), "secret.yaml (a Kubernetes Secret");
}

#[test]
fn the_env_file_flag_skips_secrets() {
    let items = [config_map(), secret()].map(|it| format!("- {}\n", it.replace('\n', "\n  ")));
    let list = format!("apiVersion: v1\nkind: List\nitems:\n{}", items.concat());
    let checked = flagged("--env-file", &list).unwrap();
    assert_only_config_map_is_read(&checked);
    assert_contains(checked.toml(), "Secrets are not read");
}

#[test]
fn a_config_map_that_is_read_beside_an_env_file_is_not_left_out() {
    let extra = "HDFS-SITE.XML_dfs.replication=2\n";
    let checked = folder(&[("a.yaml", &config_map()), ("extra.env", extra)]).unwrap();
    assert_only_config_map_is_read(&checked);
}

#[test]
fn keys_are_not_substituted() {
    for name in ["API_KEY", "AWS_ACCESS_KEY_ID", "ENCRYPTION_KEY", "APIKEY", "IPMI_PW"] {
        let variables = [
            "CORE-SITE.XML_fs.defaultFS=hdfs://one",
            &format!("{FENCING}=shell(fence ${{{name}}} ${{INDIRECT}})"),
        ];
        let compose = service("apache/hadoop", &variables) + "    command: hdfs namenode\n";
        let values = format!("{name}={SECRET}\nINDIRECT=${name}\n");
        let checked = folder(&[("compose.yml", &compose), (".env", &values)]).unwrap();
        assert!(!format!("{checked:?}").contains(SECRET), "{name}: {checked:?}");
        assert_contains(checked.toml(), "shell(fence ");
    }
}
