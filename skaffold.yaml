# skaffold dev                     builds and installs five pods, again at every change; the page is at http://127.0.0.1:8080
# skaffold dev -p cert-manager     installs cert-manager first
# skaffold dev -p dev              debug logs
apiVersion: skaffold/v4beta13
kind: Config
metadata:
  name: starling
build:
  artifacts:
    - image: starling-node
      docker: { dockerfile: Dockerfile, target: node }
    - image: starling-ui
      docker: { dockerfile: Dockerfile, target: ui }
  local:
    useBuildkit: true
deploy:
  helm:
    releases:
      - name: starling
        namespace: starling
        createNamespace: true
        chartPath: charts/starling
        skipBuildDependencies: true
        skipTests: true
        wait: true
        valuesFiles: [charts/starling/values-pods.yaml]
        setValues:
          image.registry: ""
        # Helm would take the tag 1234567 for a number, so a pushed image's digest is appended. A local image has a long id as its tag.
        setValueTemplates:
          image.node.repository: "{{.IMAGE_REPO_starling_node}}"
          image.node.tag: "{{.IMAGE_TAG_starling_node}}{{with .IMAGE_DIGEST_starling_node}}@{{.}}{{end}}"
          image.ui.repository: "{{.IMAGE_REPO_starling_ui}}"
          image.ui.tag: "{{.IMAGE_TAG_starling_ui}}{{with .IMAGE_DIGEST_starling_ui}}@{{.}}{{end}}"
portForward:
  - resourceType: service
    resourceName: starling-ui
    namespace: starling
    port: 8080
    localPort: 8080
profiles:
  - name: dev
    patches:
      - op: add
        path: /deploy/helm/releases/0/setValues/node.logLevel
        value: debug
      - op: add
        path: /deploy/helm/releases/0/setValues/ui.logLevel
        value: debug
  - name: cert-manager
    patches:
      - op: add
        path: /deploy/helm/releases/0
        value:
          name: cert-manager
          namespace: cert-manager
          createNamespace: true
          remoteChart: oci://quay.io/jetstack/charts/cert-manager
          wait: true
          valuesFiles: [k8s/cert-manager-values.yaml]
