# Enter your image here. docs/kubernetes.md says how to build it, and how to create the two secrets.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - relais.yaml
images:
  - name: registry.example.com/relais
    newName: registry.example.com/relais
